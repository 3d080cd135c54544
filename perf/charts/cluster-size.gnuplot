# Draws cluster-size.svg from the table under "Large clusters" in RESULTS.md. Run gnuplot on this file in its directory.
$results << END
# nodes, then MB/s: 1 publisher, 8 publishers, and both with 1% loss
16 81 81 70 72
32 71 75 53 78
64 69 61 38 60
128 76 77 65 57
256 74 74 63 44
END

set terminal svg size 760,420 font "sans-serif,13" background "white"
set output "cluster-size.svg"
set title "Broadcast throughput, simulated at 1 Gbit/s per host (commit eccae1cf)"
set xlabel "Nodes"
set ylabel "MB/s delivered to every node"
set logscale x 2
set xrange [14:290]
set yrange [0:100]
set grid
set key at graph 0.98, 0.39 right top spacing 1.1
plot $results using 1:2 with linespoints lw 2 pt 7 lc "#0072b2" title "1 publisher", \
    $results using 1:3 with linespoints lw 2 pt 5 lc "#d55e00" title "8 publishers", \
    $results using 1:4 with linespoints lw 2 pt 6 dt 2 lc "#0072b2" title "1 publisher, 1% loss", \
    $results using 1:5 with linespoints lw 2 pt 4 dt 2 lc "#d55e00" title "8 publishers, 1% loss", \
    125 / (x - 1) with lines lw 2 lc "#666666" title "Limit for 1 publisher without relays"
