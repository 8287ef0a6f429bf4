#!/usr/bin/env bash
#
# Go 1.19 looks up an unknown host without an error, if /etc/hosts is the only source of names.
#
# Go 1.19.9 and 1.22.12, both from conda-forge, with `hosts: files` in nsswitch.conf,
# as on a machine without DNS. A program calls net.LookupHost() for a name that is not in /etc/hosts.
#
# The guess: both report "no such host".
#
# What happens: 1.19.9 returns an empty list and no error, so a caller that only checks the error goes on
# without an address.
#
# Seen:
#
#     go 1.19.9: 0 addresses, error <nil>
#     go 1.22.12: 0 addresses, error lookup gone.example: no such host
#
# Needs bash, micromamba and unshare, but not root. Fetches Go from conda-forge into a temporary folder,
# which is removed at the end. The network and nsswitch.conf exist only in the script's own namespaces.
# Takes a minute.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.
set -u

cannot() {
    echo "This could not be tried: $1" >&2
    exit 2
}

isolated=(unshare --map-root-user --mount --net)
"${isolated[@]}" true || cannot "it takes unshare, and the right to make user namespaces."
command -v micromamba >/dev/null || cannot "micromamba is missing."

folder=$(mktemp -d "${TMPDIR:-/tmp}/go-lookup.XXXXXX") || cannot "there is no space for a temporary folder."
trap 'cd / && rm -rf "$folder"' EXIT
cd "$folder" || exit 2

echo 'hosts: files' >nsswitch.conf
cat >lookup.go <<'END'
package main

import (
	"fmt"
	"net"
)

func main() {
	addresses, err := net.LookupHost("gone.example")
	fmt.Printf("%d addresses, error %v\n", len(addresses), err)
}
END

check() { # VERSION EXPECTED_ERROR
    local output
    MAMBA_ROOT_PREFIX=$folder/mamba micromamba create -q -y -p "$folder/$1" --override-channels -c conda-forge \
        "go-nocgo=$1" >log 2>&1 </dev/null || cannot "Go $1 could not be installed."
    CGO_ENABLED=0 GOCACHE=$folder/cache "$folder/$1/bin/go" build -o lookup lookup.go || cannot "it does not compile."
    output=$("${isolated[@]}" sh -c 'mount --bind nsswitch.conf /etc/nsswitch.conf && ./lookup') ||
        cannot "nsswitch.conf cannot be replaced."

    echo "    go $1: $output"
    if [ "$output" != "0 addresses, error $2" ]; then
        echo "This has changed: see what was expected, above."
        exit 1
    fi
}

check 1.19.9 '<nil>'
check 1.22.12 'lookup gone.example: no such host'
echo "So it is: Go 1.19 reports success without an address."
