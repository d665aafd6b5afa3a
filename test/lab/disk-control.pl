#!/usr/bin/perl
# Acts on ext4 file systems, each named by its mount point.
#   shut-down FOLDER...  Discards whatever has not been flushed, also in the journal, and fails all further I/O.
#   freeze FOLDER...     Flushes them, prints "frozen", and blocks all writes until its standard input closes.
use strict;
use warnings;

# From linux/ext4.h and linux/fs.h.
my ($EXT4_IOC_SHUTDOWN, $NOLOGFLUSH, $FIFREEZE, $FITHAW) = (0x8004587D, 2, 0xC0045877, 0xC0045878);
my $LOOP_MAJOR = 7;

my ($command, @folders) = @ARGV;
my @handles = map {
  open(my $handle, '<', $_) or die "cannot open $_: $!\n";
  # A folder that is not mounted belongs to the disk of the machine.
  my $device = (stat $handle)[0];
  die "$_ is not the root of a file system on a loop device\n"
    unless (($device >> 8) & 0xfff) == $LOOP_MAJOR && (stat "$_/..")[0] != $device;
  $handle;
} @folders;

if ($command eq 'shut-down') {
  for my $handle (@handles) {
    my $flag = pack('L', $NOLOGFLUSH);
    ioctl($handle, $EXT4_IOC_SHUTDOWN, $flag) or die "cannot shut down: $!\n";
  }
} elsif ($command eq 'freeze') {
  local $SIG{PIPE} = 'IGNORE';
  local $| = 1;
  my @frozen = grep { ioctl($_, $FIFREEZE, 0) } @handles;
  if (@frozen == @handles) {
    print "frozen\n";
    1 while <STDIN>;
  }
  ioctl($_, $FITHAW, 0) for @frozen;
  die "cannot freeze @folders\n" if @frozen != @handles;
} else {
  die "unknown command $command\n";
}
