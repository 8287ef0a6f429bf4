"""Python's json, loaded only when it is needed.

The tests start thousands of node programs, and importing json (for its regular expressions) is a
third of each start. Plain loads() and dumps() go straight to json's own C code; everything else,
errors included, goes to the real module. `make test ALL=1` does without this file.
"""
import _json
import sys


class _Defaults:
    strict, object_hook, object_pairs_hook = True, None, None
    parse_float, parse_int, parse_constant = float, int, float


_scan = _json.make_scanner(_Defaults)


def __getattr__(name):
    if sys.modules['json'].__file__ == __file__:
        sys.path[:] = [folder for folder in sys.path if not __file__.startswith(folder + '/json.py')]
        del sys.modules['json']
    return getattr(__import__('json'), name)


def loads(text, **options):
    try:
        value, end = _scan(text, 0)
        if not options and text[end:] in ('', '\n'):
            return value
    except Exception:
        pass
    return __getattr__('loads')(text, **options)


def dumps(value, **options):
    if not options:
        try:
            encode = _json.make_encoder({}, None, _json.encode_basestring_ascii, None, ': ', ', ',
                                        False, False, True)
            return ''.join(encode(value, 0))
        except Exception:
            pass
    return __getattr__('dumps')(value, **options)
