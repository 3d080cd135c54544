# Draws defaults.svg from the steady state in RESULTS.md. Run gnuplot on this file in its directory.
$results << END
# system, then the median, minimum and maximum of the request, the put, the echo and the throughput
Hearsay 570 392 932 425 292 635 332 219 962 1108 891 1314
Hazelcast 743 458 898 569 440 1085 194 137 242 369 300 390
JGroups 697 567 845 423 310 581 290 221 372 971 730 1215
NATS 1030 592 1392 582 363 853 326 245 489 864 442 1010
NIO 289 206 343 206 129 241 73 62 117 177 101 197
END

array titles = ["Request at 100/s, p50 µs (lower is better)", \
    "Put to remote listener at 100/s, p50 µs (lower is better)", \
    "Broadcast and echo at 10,000/s, p50 µs (lower is better)", \
    "Thousand broadcasts per second (higher is better)"]

set encoding utf8
set terminal svg size 900,420 font "sans-serif,13" background "white"
set output "defaults.svg"
set multiplot layout 2,2 title "Default settings at commit 321f1e11: medians and ranges of nine interleaved slices"
unset key
unset xtics
set border 2
set ytics nomirror scale 0
set xrange [0:1650]
set yrange [4.6:-0.6]
set style fill solid noborder
do for [i = 1:4] {
    c = 3 * i - 1
    set title titles[i] offset -3, -0.6
    plot $results using (0):0:(0):c:($0 - 0.35):($0 + 0.35):($0 == 0 ? 0x56b4e9 : 0xcccccc):ytic(1) \
            with boxxyerror lc rgb variable, \
        $results using c:0:c + 1:c + 2 with xerrorbars ps 0 lc "#444444", \
        $results using (1620):0:c with labels right
}
unset multiplot
