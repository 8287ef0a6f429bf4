#!/usr/bin/perl
# Raft's election without `memory`, in a language that starts quickly.  Its arguments select what a
# process carries over from one `init` to the next.  Each start adds a line to the file $STARTS.
#
# These are bugs, which a process that outlived its node's crash would hide:
#   vote=plain, vote=pair, vote=by-term, vote=by-name   the vote is neither stored nor cleared
#   term         the term is neither stored nor cleared
#   unset        it crashes on a vote unless it has been a candidate
# These are correct, because a crash ends the process:
#   exits=N      it exits at its Nth `init`; with 2 it is never reused
#   file         term and vote are in a file in $NODE_DIR, which stays open
#   beside       they are in a file that is named after $NODE_DIR
#   led          once it has led, it starts each later incarnation as the leader
use strict;
use warnings;

my %is = map { /(.*)=(.*)/ ? ($1, $2) : ($_, 1) } @ARGV;
my ($name, @others, $role, %voters, %votes, $disk, $has_stood, $has_led);
my ($term, $lives, $form) = (0, 0, $is{vote} // 'stored');

sub send_to {
    my ($dest, $type, $fields) = @_;
    print qq({"dest":"$dest","body":{"type":"$type",$fields}}\n);
}

sub slot { $form eq 'by-term' ? $term : $form eq 'by-name' ? $name : '' }
sub cast { $votes{ slot() } = [$term, shift] }

sub vote {
    my ($its_term, $candidate) = @{ $votes{ slot() } // [0, ''] };
    return $form eq 'plain' || $its_term == $term ? $candidate : '';
}

sub durable { $is{term} ? '' : $form eq 'stored' ? "$term " . vote() : "$term " }

sub store {
    return send_to('ringleader', 'store', '"value":"' . durable() . '"') if !$disk;
    syswrite $disk, durable() . "\n";
}

sub load {
    my ($stored) = /"stored":"(.*?)"/;
    if ($is{file} || $is{beside}) {
        $disk or open $disk, '+>>', $ENV{NODE_DIR} . ($is{file} ? '/vote' : '.vote') or die;
        seek $disk, 0, 0;
        $stored = (<$disk>)[-1];
    }

    my ($stored_term, $candidate) = split ' ', $stored // '0';
    $term = $stored_term if !$is{term};
    cast($candidate // '') if $form eq 'stored';
}

sub init {
    exit 1 if ++$lives == ($is{exits} // 0);

    ($name) = /"node_id":"(\w+)"/;
    @others = grep { $_ ne $name } (/"node_ids":\[(.*?)\]/)[0] =~ /\w+/g;
    $role = $is{led} && $has_led ? 'leader' : 'follower';
    load();
    send_to('ringleader', 'init_ok', '"in_reply_to":1');
}

# Returns the time until the next wake (0 keeps the timer), the message type, and its recipients.
sub step {
    my ($type, $sender, $its_term, $timeout) = @_;
    if ($its_term > $term) {
        ($role, $term) = ('follower', $its_term);
        cast('') if $form eq 'plain';
    }

    return $timeout if $type eq 'init';
    return 50, 'beat', @others if $type eq 'wake' && $role eq 'leader';
    if ($type eq 'wake') {
        ($role, $term, $has_stood, %voters) = ('candidate', $term + 1, 1, $name => 1);
        cast($name);
        return $timeout, 'ask', @others;
    }

    die "the voters are not set\n" if $is{unset} && $type eq 'vote' && !$has_stood;
    return 0 if $its_term != $term;
    if ($type eq 'beat') {
        $role = 'follower';
        return $timeout;
    }
    if ($type eq 'ask' && (vote() || $sender) eq $sender) {
        cast($sender);
        return $timeout, 'vote', $sender;
    }

    return 0 if $type ne 'vote' || $role ne 'candidate';
    $voters{$sender} = 1;
    return 0 if 2 * keys %voters <= 1 + @others;
    ($role, $has_led) = ('leader', 1);
    return 50, 'beat', @others;
}

open my $starts, '>>', $ENV{STARTS} // '/dev/null' or die;
syswrite $starts, "$$\n";

while (<STDIN>) {
    my ($sender, $seed, $type) = /"src":"(\w+)".*"seed":(\d+).*"type":"(\w+)"/;
    my ($its_term) = /"term":(\d+)/;
    init() if $type eq 'init';

    my $before = durable();
    my ($wake_ms, $say, @to) = step($type, $sender, $its_term // -1, 150 + $seed % 150);
    store() if durable() ne $before;
    send_to($_, $say, qq("term":$term)) for @to;

    local $| = 1;
    my $timer = $wake_ms ? qq(,"wake_in_ms":$wake_ms) : '';
    send_to('ringleader', 'state', qq("role":"$role","term":$term$timer));
}
