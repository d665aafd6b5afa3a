#!/usr/bin/perl
# Runs commands in a machine, as root and without a password. Both ends exchange one list of strings.
# In the machine: shell.pl serve ADDRESS. Outside: shell.pl run ADDRESS PROGRAM [ARGUMENT...]
use strict;
use Socket;

my ($mode, $address, @command) = @ARGV;
my $place = pack_sockaddr_in(23, inet_aton($address));
socket(my $socket, PF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
undef $/;

sub send_list {
    my ($peer, @list) = @_;
    syswrite($peer, pack('(N/a)*', @list));
    shutdown($peer, SHUT_WR);
}

sub receive_list { unpack('(N/a)*', readline(shift)) }

# Files stand in for pipes, so that a command can leave a process behind.
sub answer {
    my ($peer) = @_;
    my ($input, @command) = receive_list($peer);
    my @files = map { open(my $file, '+>', undef) or die "temporary file: $!\n"; $file } 0 .. 2;
    syswrite($files[0], $input);
    sysseek($files[0], 0, 0);
    open(STDIN, '<&', $files[0]) && open(STDOUT, '>&', $files[1]) && open(STDERR, '>&', $files[2]) or die "dup: $!\n";
    system { $command[0] } @command;
    my $code = $? & 127 ? 128 + ($? & 127) : $? >> 8;
    send_list($peer, $code, map { seek($_, 0, 0); scalar readline($_) } @files[1, 2]);
}

if ($mode eq 'run') {
    connect($socket, $place) or die "cannot reach the machine: $!\n";
    send_list($socket, scalar <STDIN>, @command);
    my ($code, $output, $errors) = receive_list($socket) or die "the machine has not answered\n";
    print STDOUT $output;
    print STDERR $errors;
    exit $code;
}

bind($socket, $place) && listen($socket, 16) or die "listen: $!\n";
$SIG{CHLD} = 'IGNORE';
while (accept(my $peer, $socket)) {
    next if fork;
    $SIG{CHLD} = 'DEFAULT';
    answer($peer);
    exit;
}
