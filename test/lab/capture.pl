#!/usr/bin/perl
# Writes every frame of this network namespace to standard output, each after its length in four bytes. For each byte on
# standard input, it writes an empty frame once no other is waiting. It ends with standard input.
use strict;
use warnings;
use Socket qw(SOCK_RAW SOL_SOCKET);

my ($AF_PACKET, $ALL_PROTOCOLS, $SO_RCVBUFFORCE) = (17, 0x0300, 33);
socket(my $socket, $AF_PACKET, SOCK_RAW, $ALL_PROTOCOLS) or die "socket: $!";
setsockopt($socket, SOL_SOCKET, $SO_RCVBUFFORCE, 64 << 20) or die "buffer: $!";
binmode STDOUT;
$| = 1;
my $wanted = '';
vec($wanted, fileno($_), 1) = 1 for ($socket, \*STDIN);
while (select(my $ready = $wanted, undef, undef, undef) > 0) {
  my $frame = '';
  if (vec($ready, fileno($socket), 1)) { recv($socket, $frame, 1 << 17, 0) }
  elsif (!sysread(STDIN, my $byte, 1)) { last }
  print pack('N/a', $frame);
}
