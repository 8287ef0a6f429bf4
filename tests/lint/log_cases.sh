#!/bin/sh
# The test cases that comments in the log analysis name exist, and each time constant of the
# analysis names one or says that there is none.  tests/logs/README.md has the notation.
set -eu
export LC_ALL=C
# shellcheck disable=SC2016,SC2046
perl -0777 -ne '
    sub complain {
        my ($offset, $text) = @_;
        printf "%s:%d: %s\n", $ARGV, 1 + (substr($source, 0, $offset) =~ tr/\n//), $text;
        $bad = 1;
    }
    sub contains {
        my ($path, $text) = @_;
        open my $file, "<", $path or return 0;
        return index(<$file>, $text) >= 0;
    }
    $source = $_;

    while ($source =~ m{/\*.*?\*/}gs) {
        my ($offset, $comment) = ($-[0], $&);
        $comment =~ s/\s*\n\s*\* ?/ /g;
        while ($comment =~ m{\b[Cc]ase: [^/]+, (tests/[\w/.-]*\w)(?: "([^"]*)")?}g) {
            my ($path, $name) = ($1, $2);
            complain($offset, "there is no $path") unless -e $path;
            next unless defined $name;

            # weather.py puts the names of its variants together from members and numbers
            my $text = $name;
            if (-d $path) {
                $path = "tests/logs/weather.py";
                $text =~ s/[-+]\d+/%+d/ or $text =~ s/\b[A-E]\b|^(sentinel|server)//;
            }
            complain($offset, "$path has no case \"$name\"") unless contains($path, $text);
        }
    }

    next unless $ARGV =~ m{^src/logs/analyse/};
    while ($source =~ m{(/\*(?:(?!\*/).)*\*/\s*)?(?:enum \{ )?(?:#define (\w+_US)\b|\b(\w+_US) =(?!=))}gs) {
        my ($offset, $comment, $name) = ($+[0], $1 // "", $2 // $3);
        complain($offset, "$name names no test case") unless $comment =~ /Case:|No test case needs/;
    }
    END { exit $bad }' $(find src/logs src/view -name '*.[ch]' | sort)
