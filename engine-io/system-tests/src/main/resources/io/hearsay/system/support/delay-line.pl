# Creates the TUN devices "near" and "far", and forwards every IP packet between them after a fixed delay.
# This replaces netem, which not every kernel has.
# The argument is the one-way delay in seconds. The program exits when its standard input closes.
use strict;
use warnings;
use Fcntl qw(O_RDWR O_NONBLOCK);
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

# From linux/if_tun.h.
use constant { TUNSETIFF => 0x400454ca, IFF_TUN => 0x0001, IFF_NO_PI => 0x1000 };

sub create_device
{
    my ($name) = @_;
    sysopen(my $device, '/dev/net/tun', O_RDWR | O_NONBLOCK) or die "Cannot open /dev/net/tun: $!\n";
    my $request = pack('Z16 s x22', $name, IFF_TUN | IFF_NO_PI);
    ioctl($device, TUNSETIFF, $request) or die "Cannot create the TUN device $name: $!\n";
    return $device;
}

my $delay = shift;
my @devices = map { create_device($_) } qw(near far);
my $inputs = '';
vec($inputs, fileno($_), 1) = 1 for (\*STDIN, @devices);
syswrite(STDOUT, "\n");

# Holds [deadline, output device, packet]. The delay is constant, so the entries are ordered by deadline.
my @queue;
while (1)
{
    my $timeout = @queue ? $queue[0][0] - clock_gettime(CLOCK_MONOTONIC) : 1;
    next if select(my $readable = $inputs, undef, undef, $timeout > 0 ? $timeout : 0) < 0;
    last if vec($readable, fileno(STDIN), 1);

    my $now = clock_gettime(CLOCK_MONOTONIC);
    for my $side (grep { vec($readable, fileno($devices[$_]), 1) } 0, 1)
    {
        while (sysread($devices[$side], my $packet, 2048))
        {
            push @queue, [$now + $delay, $devices[1 - $side], $packet];
        }
    }
    while (@queue && $queue[0][0] <= $now)
    {
        my $entry = shift @queue;
        syswrite($entry->[1], $entry->[2]);
    }
}
