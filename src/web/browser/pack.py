#!/usr/bin/env python3
"""pack.py RINGLEADER.WASM > ringleader.html: fills in the @NAME@ placeholders of page.html.

@program@ is the compressed program, and @source@ a link to $SOURCE if that is an HTTPS URL.  Any
other name is a file in this directory, bundled with its imports.  @worker.js@ is also compressed.
"""
import base64
import gzip
import html
import os
import pathlib
import re
import subprocess
import sys

HERE = pathlib.Path(__file__).parent


def output(*command):
    done = subprocess.run(command, stdout=subprocess.PIPE)
    if done.returncode != 0:
        sys.exit(done.returncode)
    return done.stdout


def source_link():
    # A clone URL may contain a password.
    found = re.fullmatch(r"https://(?:[^/]*@)?([^?#\s]+?)(?:\.git)?", os.environ.get("SOURCE", ""))
    link = '<a href="https://{}" target="_blank" rel="noopener">Source</a>'
    return link.format(html.escape(found[1])).encode() if found else b""


def packed(data):
    return base64.b64encode(gzip.compress(data, mtime=0))


def part(match):
    if match[1] == b"source":
        return source_link()

    if match[1] == b"program":
        return packed(pathlib.Path(sys.argv[1]).read_bytes())

    text = output("esbuild", "--bundle", "--minify", "--charset=utf8", "--log-level=warning",
                  "--target=es2022", HERE / match[1].decode()).strip()
    return packed(text) if match[1] == b"worker.js" else text


page = re.sub(rb"@(program|source|[a-z]+\.js|[a-z]+\.css)@", part, (HERE / "page.html").read_bytes())
sys.stdout.buffer.write(page)
