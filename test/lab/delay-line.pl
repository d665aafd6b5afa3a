#!/usr/bin/perl
# Opens the TUN device "delay" in the network namespace it runs in, and returns each packet to it after a fixed time. Packets stay as
# large as TCP has made them, so that the WAL of a busy database costs little processor time.
#
# Argument: the delay in milliseconds. Prints "ready\n", and ends when standard input does.
use strict;
use warnings;
use Fcntl;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

use constant { TUNSETIFF => 0x400454ca, TUNSETOFFLOAD => 0x400454d0, IFF_TUN => 0x1, IFF_NO_PI => 0x1000, IFF_VNET_HDR => 0x4000 };
use constant { CHECKSUMS_AND_SEGMENTS => 0x3, PACKET_MAX => 66000 };

my $delay = (shift // die "usage: delay-line.pl MILLISECONDS\n") / 1000;
sysopen(my $tun, '/dev/net/tun', O_RDWR | O_NONBLOCK) or die "/dev/net/tun: $!\n";
my $request = pack('a16 s x22', 'delay', IFF_TUN | IFF_NO_PI | IFF_VNET_HDR);
ioctl($tun, TUNSETIFF, $request) or die "delay: $!\n";
ioctl($tun, TUNSETOFFLOAD, CHECKSUMS_AND_SEGMENTS) or die "offload: $!\n";
syswrite(STDOUT, "ready\n");

my ($readable, $buffer, @queue) = ('', '');
vec($readable, fileno($_), 1) = 1 for \*STDIN, $tun;
while (1) {
    select(my $due = $readable, undef, undef, @queue ? $queue[0][0] - clock_gettime(CLOCK_MONOTONIC) : undef);
    exit 0 if vec($due, fileno(STDIN), 1);
    my $now = clock_gettime(CLOCK_MONOTONIC);
    push @queue, [$now + $delay, substr($buffer, 0)] while sysread($tun, $buffer, PACKET_MAX);
    syswrite($tun, (shift @queue)->[1]) while @queue && $queue[0][0] <= $now;
}
