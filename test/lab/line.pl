#!/usr/bin/perl
# Opens the TUN device "line" in its network namespace, and returns each packet to it late, twice or never, because the kernel may
# lack netem. Packets stay as large as TCP has made them, so that the WAL of a busy database costs little processor time.
#
# Argument: a seed. Each line of input sets one direction of a link: FROM TO LOSS REPEAT LEAST-MS MOST-MS HOLD HOLD-MS.
# It prints a line when it is ready and after each line of input, and ends with its input.
use strict;
use warnings;
use Fcntl;
use Socket qw(inet_aton);
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

use constant { TUNSETIFF => 0x400454ca, TUNSETOFFLOAD => 0x400454d0, IFF_TUN => 0x1, IFF_NO_PI => 0x1000, IFF_VNET_HDR => 0x4000 };
# The source and the destination follow ten bytes of the device's header and twelve of IP's.
use constant { CHECKSUMS_AND_SEGMENTS => 0x3, PACKET_MAX => 66000, ADDRESSES_AT => 22 };

srand(shift // die "usage: line.pl SEED\n");
sysopen(my $tun, '/dev/net/tun', O_RDWR | O_NONBLOCK) or die "/dev/net/tun: $!\n";
my $request = pack('a16 s x22', 'line', IFF_TUN | IFF_NO_PI | IFF_VNET_HDR);
ioctl($tun, TUNSETIFF, $request) or die "line: $!\n";
ioctl($tun, TUNSETOFFLOAD, CHECKSUMS_AND_SEGMENTS) or die "offload: $!\n";
syswrite(STDOUT, "ready\n");

my ($readable, $buffer, $input, @queue, %links) = ('', '', '');

# The queue is sorted by time, and packets with the same time keep their order.
sub enqueue {
    my ($due, $packet) = @_;
    my $at = @queue;
    $at-- while $at > 0 && $queue[$at - 1][0] > $due;
    splice(@queue, $at, 0, [$due, $packet]);
}

vec($readable, fileno($_), 1) = 1 for \*STDIN, $tun;
while (1) {
    select(my $ready = $readable, undef, undef, @queue ? $queue[0][0] - clock_gettime(CLOCK_MONOTONIC) : undef);
    if (vec($ready, fileno(STDIN), 1)) {
        sysread(STDIN, $input, 4096, length $input) or exit 0;
        while ($input =~ s/^(\S+) (\S+) (.*)\n//) {
            $links{inet_aton($1) . inet_aton($2)} = [split(' ', $3)];
            syswrite(STDOUT, "set\n");
        }
    }
    my $now = clock_gettime(CLOCK_MONOTONIC);
    while (sysread($tun, $buffer, PACKET_MAX)) {
        my ($loss, $repeat, $least, $most, $hold, $holdMs) = @{ $links{substr($buffer, ADDRESSES_AT, 8)} // next };
        next if rand() < $loss;
        my @extraMs = (rand() < $hold ? $holdMs : 0, rand() < $repeat ? $holdMs : ());
        enqueue($now + ($least + rand() * ($most - $least) + $_) / 1000, substr($buffer, 0)) for @extraMs;
    }
    syswrite($tun, (shift @queue)->[1]) while @queue && $queue[0][0] <= $now;
}
