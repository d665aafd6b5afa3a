#!/usr/bin/perl
# Writes every frame of this network namespace to standard output, one after the other, until standard input closes.
use strict;
use warnings;
use Socket qw(SOCK_RAW SOL_SOCKET);

my ($AF_PACKET, $ALL_PROTOCOLS, $SO_RCVBUFFORCE) = (17, 0x0300, 33);
socket(my $socket, $AF_PACKET, SOCK_RAW, $ALL_PROTOCOLS) or die "socket: $!";
setsockopt($socket, SOL_SOCKET, $SO_RCVBUFFORCE, 64 << 20) or die "buffer: $!";
binmode STDOUT;
print STDERR "ready\n";
my $wanted = '';
vec($wanted, fileno($_), 1) = 1 for ($socket, \*STDIN);
while (select(my $ready = $wanted, undef, undef, undef) > 0) {
  last unless vec($ready, fileno($socket), 1);
  recv($socket, my $frame, 1 << 17, 0);
  print $frame;
}
