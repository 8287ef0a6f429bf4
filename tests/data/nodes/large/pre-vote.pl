#!/usr/bin/perl
# A correct Raft that differs from the example: it has pre-vote, sends rejections as well as grants,
# and starts in term 1. With the argument `forgets`, it does not store its vote.
use strict;
use warnings;
use JSON::PP;

$| = 1;
my $json = JSON::PP->new->canonical;
my $forgets = @ARGV;
my ($name, @others, $me, @out, %timer);

sub say_to { my ($dest, %body) = @_; print $json->encode({ dest => $dest, body => \%body }), "\n" }
sub post { my ($type, $term, @to) = @_; push @out, map { [$_, type => $type, epoch => $term] } @to }
sub become { @$me{qw(role leader ayes)} = ($_[0], $_[1], $_[2] // {}) }
sub has_won { $me->{ayes}{ $_[0] } = 1; 2 * keys %{ $me->{ayes} } > @others + 1 }
sub beat { post('AppendEntries', $me->{term}, @others); %timer = (wake_in_ms => 50) }

sub take {
    my ($from, $type, $term, @restart) = @_;
    if ($type eq 'wake') {
        return beat() if $me->{role} eq 'leader';
        become('polling', undef, { $name => 1 });
        %timer = @restart;
        return post('PreVote', $me->{term}, @others);
    }
    return if !defined $term;
    return $type =~ /Vote$/ ? post('Refused', $me->{term}, $from) : () if $term < $me->{term};
    if ($term > $me->{term}) {
        %timer = @restart if $me->{role} eq 'leader';
        @$me{qw(term vote)} = ($term, undef);
        become('follower');
    }
    if ($type eq 'PreVote' && !defined $me->{leader}) {
        post('WouldGrant', $term, $from);
    } elsif ($type eq 'WouldGrant' && $me->{role} eq 'polling' && has_won($from)) {
        @$me{qw(term vote)} = ($term + 1, $name);
        become('candidate', undef, { $name => 1 });
        %timer = @restart;
        post('RequestVote', $me->{term}, @others);
    } elsif ($type eq 'RequestVote' && ($me->{vote} // $from) eq $from) {
        $me->{vote} = $from;
        %timer = @restart;
        post('Granted', $term, $from);
    } elsif ($type eq 'Granted' && $me->{role} eq 'candidate' && has_won($from)) {
        become('leader', $name);
        beat();
    } elsif ($type eq 'AppendEntries') {
        become('follower', $from);
        %timer = @restart;
    }
}

sub lasting { [$me->{term} + 0, $forgets ? undef : $me->{vote}] }

while (my $line = <STDIN>) {
    my $message = $json->decode($line);
    my $body = $message->{body};
    my @restart = (wake_in_ms => 150 + $message->{seed} % 150);
    @out = %timer = ();
    if ($body->{type} eq 'init') {
        $name = $body->{node_id};
        @others = grep { $_ ne $name } @{ $body->{node_ids} };
        $me = {};
        @$me{qw(term vote)} = @{ $body->{stored} // [1, undef] };
        become('follower');
        %timer = @restart;
        say_to('ringleader', type => 'init_ok', in_reply_to => $body->{msg_id});
    } else {
        $me = $message->{memory} // $me;
        my $before = $json->encode(lasting());
        take($message->{src}, $body->{type}, $body->{epoch}, @restart);
        say_to('ringleader', type => 'store', value => lasting()) if $before ne $json->encode(lasting());
    }
    say_to(@$_) for @out;
    say_to('ringleader', type => 'state', role => $me->{role} =~ s/polling/follower/r, term => $me->{term},
        leader => $me->{leader}, memory => $me, %timer);
}
