"""What the files of real systems have in common. `ringleader help systems` has the contract.

ringleader puts this module on the PYTHONPATH of every system's file. A file defines a function for
each of its verbs, and ends with a call of main().

A *failure* is an exception that a fault may cause: OSError, Failed, or a class that was given to
add_failures(). The loops in this module survive failures. Any other exception is a mistake in the
file, and ends it with a traceback.

Each node runs several Pythons, so a module that is not always needed is imported where it is used.
For the same reason, plain connections use _socket: `socket` would nearly double the time of a start.
"""
import _socket
import io
import os
import sys
import time

# The commands of a node share its log.  Unbuffered, a line would go there in several pieces.
sys.stdout.reconfigure(write_through=False, line_buffering=True)
sys.stderr.reconfigure(write_through=False, line_buffering=True)

# ---- variables and options ----

NODE = os.getenv("NODE", "")  # "" in `version`
NODES = os.getenv("NODES", "").split()
PEERS = os.getenv("PEERS", "").split()
MEMBERS = os.getenv("MEMBERS", "").split() or NODES  # the nodes of the kind `member`
KIND = os.getenv("KIND", "member")
NUMBER = int(os.getenv("NUMBER", "0"))  # from 1; 0 where this is no node
IP = os.getenv("IP", "")
NODE_DIR = os.getenv("NODE_DIR", "")
SHARED_DIR = os.getenv("SHARED_DIR", "")
SHORT = os.getenv("TIMEOUTS") == "short"
TARGET = os.getenv("TARGET", "")  # of an action: the B of `resign A to B`, or ""
OPTIONS = sys.argv[2:]

ALONE = len(NODES) == 1  # a store of one node
OUTSIDE = NODE == "outside"  # the client on a machine that is no node
NEAREST = sorted(MEMBERS, key=lambda member: member != NODE)  # the members, this one first
HOME = [NODE] if NODE in MEMBERS else MEMBERS  # for a client that uses only the server beside it


def named_options(repeated=()):
    """Returns the options as a dict. Understands `--name value`, `name value` and `name=value`.
    For a name in `repeated`, the first word of the value counts as a part of the name."""
    lines = []
    for word in OPTIONS:
        if lines and not word.startswith("--") and (len(lines[-1]) == 1 or word.isdigit()):
            lines[-1].append(word)
        else:
            name = word.lstrip("-").replace("=", " ").partition(" ")[0]
            rest = word.lstrip("-")[len(name):]
            lines.append([name, rest[1:]] if rest else [name])

    options = {}
    for name, *values in lines:
        value = " ".join(values)
        if name in repeated:
            subject, _, value = value.partition(" ")
            name = f"{name} {subject}"
        options[name] = value
    return options


def take_prefixed(prefix):
    """Removes the options `PREFIXname=value` from OPTIONS, and returns them as a dict by name.
    A value that is JSON, such as 3 or true, is parsed."""
    found = {}
    for word in [word for word in OPTIONS if word.startswith(prefix)]:
        import json
        OPTIONS.remove(word)
        name, _, value = word.removeprefix(prefix).partition("=")
        try:
            found[name] = json.loads(value)
        except ValueError:
            found[name] = value
    return found


def take_option(name, default, *others):
    """Returns the value of an option `name=value` that is meant for the file, and removes it from
    OPTIONS. It must be a whole number if the default is, or one of these words if others follow."""
    given = [word for word in OPTIONS if word.startswith(f"{name}=")]
    if not given:
        return default

    OPTIONS[:] = [word for word in OPTIONS if word not in given]
    value = given[-1].partition("=")[2]
    if isinstance(default, int):
        if not value.isdecimal():
            sys.exit(f"invalid option {given[-1]}: the value must be a whole number")
        return int(value)
    if others and value not in (default, *others):
        sys.exit(f"invalid option {given[-1]}: the value is one of {', '.join((default, *others))}")
    return value


def _take_definitions():
    """Removes the options `action.NAME=TEXT` and `loop.NAME=TEXT`, and returns them as a dict."""
    found = [word for word in OPTIONS if word.startswith(("action.", "loop."))]
    OPTIONS[:] = [word for word in OPTIONS if word not in found]
    return dict(word.partition("=")[::2] for word in found)


def _take_programs_option():
    """With `programs=FOLDER`, this node runs the programs there, as of another version."""
    if folder := os.path.expanduser(take_option("programs", "")):
        if not os.path.isabs(folder):
            sys.exit(f"invalid option programs={folder}: it must be the whole path of a folder")
        if not os.path.isdir(folder):
            sys.exit(f"invalid option programs={folder}: there is no such folder")
        os.environ["PATH"] = f"{folder}:{os.environ['PATH']}"


def _take_loop_pauses():
    """Returns the seconds between the requests of each loop by its name, or None for `never`."""
    usual_ms, own = take_option("loop-ms", 200), take_prefixed("loop-ms.")
    loops = [name.removeprefix("loop.") for name in _DEFINITIONS if name.startswith("loop.")]
    for name, pause_ms in own.items():
        if name not in loops:
            sys.exit(f"invalid option loop-ms.{name}: there is no option loop.{name}")
        if pause_ms != "never" and not str(pause_ms).isdecimal():
            sys.exit(f"invalid option loop-ms.{name}: the value is a whole number, or never")

    pauses_ms = {**dict.fromkeys(loops, usual_ms), **own}
    return {name: None if ms == "never" else int(ms) / 1000 for name, ms in pauses_ms.items()}


_DEFINITIONS = _take_definitions()
_LOOP_PAUSES_S = _take_loop_pauses()
_LOOP_SESSIONS = max(take_option("loop-sessions", 1), 1)
_take_programs_option()


# ---- failures and waiting ----

class Failed(Exception):
    """A request has failed, and may or may not have had its effect."""


class Refused(Failed):
    """A request has certainly had no effect."""


_failures = [OSError, Failed]


def add_failures(*classes):
    """Makes the exceptions of a client library count as failures."""
    _failures.extend(one for one in classes if one not in _failures)


def failures():
    """Returns the classes of all failures, for `except failures():`."""
    return tuple(_failures)


def _reason(error):
    return " ".join(str(error).split()) or type(error).__name__


def attempt(function, *arguments, **keywords):
    """Returns what the function returns, or None after a failure."""
    try:
        return function(*arguments, **keywords)
    except failures():
        return None


def wait_until(condition, timeout_s=float("inf"), every_s=0.1):
    """Returns the first true value of condition(), or None after the timeout.
    A failure counts as false."""
    limit_s = time.monotonic() + timeout_s
    while not (value := attempt(condition)):
        if time.monotonic() > limit_s:
            return None
        time.sleep(every_s)
    return value


# ---- files and programs ----

class Mark:
    """A fact that one command leaves for others. It is true once it has been set.

    In SHARED_DIR all nodes see it, and it outlasts a `wipe`. In NODE_DIR it outlasts a `kill`, and
    in /run it lasts only while the node is up."""

    def __init__(self, name, folder=SHARED_DIR):
        self.path = os.path.join(folder, name)

    def __bool__(self):
        return os.access(self.path, os.F_OK)

    def set(self):
        if not self:
            open(self.path, "a").close()

    def clear(self):
        attempt(os.unlink, self.path)


def read_text(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def write_lines(path, lines):
    """Replaces a file as a whole, so that a full disk or a power loss leaves the old one."""
    with open(f"{path}.new", "w") as file:
        file.writelines(f"{line}\n" for line in lines)
    os.replace(f"{path}.new", path)


def output(*command, reason=None, **keywords):
    """Runs a program, and returns what it has printed, to stderr too. Raises Failed with the last
    line of that if the program fails, or with the first that contains the text `reason`.
    Other keywords are those of subprocess.run()."""
    import subprocess
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", **keywords)
    if done.returncode:
        last_line = done.stdout.strip().rpartition("\n")[2]
        for line in done.stdout.splitlines():
            if reason and reason in line:
                raise Failed(line)
        raise Failed(last_line or f"{command[0]} exits with {done.returncode}")
    return done.stdout


def not_root(user="nobody"):
    """Returns the words to put before a command that refuses root. Root becomes that user in a user
    namespace, where its files are still its own. Anybody else stays who they are."""
    if os.getuid() != 0:
        return []
    import pwd
    entry = pwd.getpwnam(user)
    return ["unshare", f"--map-user={entry.pw_uid}", f"--map-group={entry.pw_gid}"]


def postgres_programs():
    """Returns the folder of PostgreSQL's programs, which Debian keeps off the PATH."""
    import glob
    import shutil
    newest = max(glob.glob("/usr/lib/postgresql/*/bin/postgres"), default=None,
                 key=lambda path: float(path.split("/")[-3]))
    server = shutil.which("postgres") or newest or sys.exit("PostgreSQL is missing")
    return os.path.dirname(os.path.realpath(server))


# ---- connections ----

class Link:
    """A connection that is kept while all goes well: `with link as connection: ...`.

    connect(host) opens one. After an exception it is closed, and the next of the hosts has its
    turn. `host` is the one in use. A failure to connect is raised as Refused."""

    def __init__(self, connect, hosts):
        self.connect, self.hosts, self.connection = connect, list(hosts), None

    @property
    def host(self):
        return self.hosts[0]

    def __enter__(self):
        if self.connection is None:
            try:
                self.connection = self.connect(self.host)
            except failures() as error:
                host = self.host
                self.move_on()
                raise Refused(f"{host}: {error}") from error
        return self.connection

    def __exit__(self, kind, *_):
        if kind:
            self.move_on()

    def move_on(self):
        if hasattr(self.connection, "close"):
            attempt(self.connection.close)
        self.connection, self.hosts = None, self.hosts[1:] + self.hosts[:1]


def _take_client_hosts_option():
    """Returns the nodes of client-hosts=A,B, and whether it is client-hosts=first instead.
    Only the verb `write` heeds it."""
    value = take_option("client-hosts", "")
    hosts = [] if value in ("", "first") else value.split(",")
    if NODES and not set(hosts) <= set(NODES):
        sys.exit(f"invalid option client-hosts={value}: the value is first, or nodes such as A,B")
    return (hosts, value == "first") if sys.argv[1:2] == ["write"] else ([], False)


FIXED_HOSTS, _KEEPS_FIRST_HOST = _take_client_hosts_option()


def note_writable(host):
    """A write has succeeded at this host. With client-hosts=first, FIXED_HOSTS has it from now."""
    if _KEEPS_FIRST_HOST and not FIXED_HOSTS:
        FIXED_HOSTS.append(host)


class ClientLink(Link):
    """The Link of a client that writes. It keeps to FIXED_HOSTS as soon as there are any."""

    def __enter__(self):
        if FIXED_HOSTS and set(self.hosts) != set(FIXED_HOSTS):
            self.hosts = list(FIXED_HOSTS)
        return super().__enter__()

    def __exit__(self, kind, *_):
        if not kind:
            note_writable(self.host)
        super().__exit__(kind)


def address_of(node):
    return _socket.gethostbyname(node.encode())  # a str would load the codec for IDNA


TLS_PORTS = set()  # open_stream() and its users speak TLS to these, and accept any certificate
_CERTIFICATE = f"{SHARED_DIR}/redis-tls.pem"  # with its key; it is its own authority


def _wrap_in_tls(connection):
    import socket
    import ssl
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if os.path.exists(_CERTIFICATE):  # a server may ask for one
        context.load_cert_chain(_CERTIFICATE)

    timeout_s = connection.gettimeout()
    with socket.socket(fileno=connection.detach()) as plain:
        plain.settimeout(timeout_s)
        return context.wrap_socket(plain)


def _make_certificate():
    """Of several nodes that make it at once, the first wins."""
    if not os.path.exists(_CERTIFICATE):
        require("openssl")
        draft = f"{_CERTIFICATE}.{NODE}"
        output("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
               "-nodes", "-days", "30", "-subj", "/CN=ringleader", "-keyout", draft, "-out", draft)
        attempt(os.link, draft, _CERTIFICATE)


def _connect(host, port, timeout_s):
    """Returns a socket that is connected to the first address of the host that accepts."""
    addresses = _socket.getaddrinfo(host.encode(), port, 0, _socket.SOCK_STREAM)
    while True:
        family, kind, _, _, address = addresses.pop(0)
        try:
            connection = _socket.socket(family, kind)
            connection.settimeout(timeout_s)
            connection.connect(address)
            return connection
        except OSError:
            connection = None  # which closes it
            if not addresses:
                raise


class _SocketFile(io.RawIOBase):
    """Owns a socket. Reads and writes go straight to it, without a step in Python."""

    def __init__(self, connection):
        self.connection = connection
        self.readinto, self.write = connection.recv_into, connection.send

    def readable(self):
        return True

    def writable(self):
        return True

    def close(self):
        super().close()
        self.connection.close()


def open_stream(host, port, timeout_s=1, waits=False):
    """Returns a TCP connection as a binary file. The timeout holds for each step on it, or with
    waits=True only for connecting."""
    connection = _connect(host, port, timeout_s)
    if port in TLS_PORTS:
        connection = _wrap_in_tls(connection)
    if waits:
        connection.settimeout(None)

    file = _SocketFile(connection)
    return io.BufferedRWPair(file, file)


def listens(host, port):
    stream = attempt(open_stream, host, port)
    if stream:
        stream.close()
    return stream is not None


_links = {}


def _exchange(host, port, timeout_s, request, read_answer):
    key = host, port, timeout_s
    if key not in _links:
        _links[key] = Link(lambda _: open_stream(*key), [host])
    with _links[key] as stream:
        stream.write(request)
        stream.flush()
        return read_answer(stream)


def _read_line(stream):
    line = stream.readline()
    if not line.endswith(b"\r\n"):
        raise ConnectionResetError("the server has closed the connection")
    return line[:-2].decode(errors="replace")


def _read_bytes(stream, count):
    data = stream.read(count)
    if len(data) < count:
        raise ConnectionResetError("the server has closed the connection")
    return data


def _read_redis(stream):
    line = _read_line(stream)
    kind, text = line[:1], line[1:]
    if kind == "-":
        raise Refused(text)
    if kind in "*$" and text == "-1":
        return None
    if kind == "*":
        return [_read_redis(stream) for _ in range(int(text))]
    if kind == "$":
        return _read_bytes(stream, int(text) + 2)[:-2].decode(errors="replace")
    return text


REDIS_USER = "ringleader"


def redis_lines(settings):
    """Returns the lines of redis.conf. If they restrict access, they also define REDIS_USER, so
    that a wrong password affects only the servers, and not those who measure them."""
    lines = [f"{name} {value}" if value != "" else f'{name} ""' for name, value in settings.items()]
    if not ALONE and any(line.startswith(("requirepass ", "user ")) for line in lines):
        lines.append(f"user {REDIS_USER} on nopass ~* &* +@all")
    return lines


def ask_redis(host, port, command, timeout_s=1):
    """Sends a command such as "GET key" on a kept connection. Returns a string, a list or None.
    An error of the server is raised as Refused. If access is denied, it tries as REDIS_USER."""
    def send(line):
        return _exchange(host, port, timeout_s, f"{line}\r\n".encode(), _read_redis)

    try:
        return send(command)
    except Refused as error:
        if str(error).startswith(("NOAUTH", "NOPERM")) and attempt(send, f"AUTH {REDIS_USER} -"):
            return send(command)
        raise


def redis_options():
    """Returns named_options(). The subject of a repeatable directive is part of the name."""
    return named_options(repeated=("user", "rename-command", "client-output-buffer-limit",
                                   "sentinel.user", "sentinel.rename-command"))


class RedisTls:
    """The option tls. With it, open_stream() speaks TLS to these ports."""

    def __init__(self, *ports):
        self.is_on = take_option("tls", "no", "yes") == "yes"
        self.cli_flags = ["--tls", "--insecure"] if self else []
        TLS_PORTS.update(ports if self else ())

    def __bool__(self):
        return self.is_on

    def settings(self, port):
        """Returns the settings with which a server listens on the port."""
        if not self:
            return {"port": port}
        _make_certificate()
        return {"port": 0, "tls-port": port, "tls-replication": "yes",
                "tls-cert-file": _CERTIFICATE, "tls-key-file": _CERTIFICATE,
                "tls-ca-cert-file": _CERTIFICATE, "tls-auth-clients": "optional"}


def redis_lacks_data(host, port):
    """Tells whether a replica has yet to get its copy of the data, or is fetching a new one."""
    info = ask_redis(host, port, "INFO replication")
    return "link_down_since_seconds:-1" in info or "sync_in_progress:1" in info


class HttpError(Failed):
    """The server has answered with a `status` of 300 or more. `answer` is as from ask_http()."""

    def __init__(self, status, answer):
        super().__init__(f"HTTP {status}: {answer}")
        self.status, self.answer = status, answer


def _read_http(stream):
    """Returns the status, the body, and whether the server keeps the connection."""
    (protocol, status, *_), headers, body = _read_line(stream).split(), {}, b""
    while line := _read_line(stream):
        name, _, value = line.lower().partition(":")
        headers[name] = value.strip()

    if headers.get("transfer-encoding") == "chunked":
        while size := int(_read_line(stream), 16):
            body += _read_bytes(stream, size + 2)[:-2]
        while _read_line(stream):  # the trailers
            pass
    elif "content-length" in headers:
        body = _read_bytes(stream, int(headers["content-length"]))
    elif status != "204":
        body = stream.read()
    is_kept = protocol == "HTTP/1.1" and headers.get("connection") != "close"
    return int(status), body.decode(errors="replace").strip(), is_kept


def ask_http(host, port, path, body=None, method=None, headers=None, timeout_s=1):
    """Sends a GET, or a POST with the body as JSON. Returns the answer, parsed if it is a JSON
    object or list and otherwise as text, or raises HttpError. The connection is kept."""
    import json
    content = "" if body is None else json.dumps(body)
    lines = [f"{method or ('POST' if content else 'GET')} {path} HTTP/1.1", f"Host: {host}:{port}",
             f"Content-Length: {len(content)}",
             *(f"{name}: {value}" for name, value in (headers or {}).items()), "", content]
    request = "\r\n".join(lines).encode()
    status, text, is_kept = _exchange(host, port, timeout_s, request, _read_http)
    if not is_kept:
        _links[host, port, timeout_s].move_on()

    try:
        answer = json.loads(text) if text.startswith(("{", "[")) else text
    except ValueError as error:
        raise Failed(f"the answer is no JSON: {error}") from error
    if status >= 300:
        raise HttpError(status, answer)
    return answer


def replace_etcd_member(others=PEERS):
    """Removes this node from the etcd that runs on the others, and adds it as a new member. Returns
    the flags with which that has to be started."""
    peers, url = Link(lambda host: host, others), f"http://{NODE}:2380"

    def replace():
        with peers as peer:
            for one in ask_http(peer, 2379, "/v3/cluster/member/list", {})["members"]:
                if url in one["peerURLs"]:
                    ask_http(peer, 2379, "/v3/cluster/member/remove", {"ID": one["ID"]})
            return ask_http(peer, 2379, "/v3/cluster/member/add", {"peerURLs": [url]})

    # etcd refuses until the others have been connected for 5 s. The last try says why it fails.
    added = wait_until(replace, timeout_s=15, every_s=0.5) or replace()
    cluster = ",".join(f"{one.get('name', NODE)}={one['peerURLs'][0]}" for one in added["members"])
    return [f"--initial-cluster={cluster}", "--initial-cluster-state=existing"]


# ---- fencing ----

def fence(action, node, delay_s=0):
    """Switches a node's power, if the file has `# fencing: yes`. The action is "off", "on",
    "reboot" or "status". Returns once that is done, with "on" or "off". With delay_s the device
    takes so long to act, and does so even if this node has gone down meanwhile."""
    import socket
    if "FENCE_SOCKET" not in os.environ:
        raise Refused("the file lacks the line `# fencing: yes`")

    with socket.socket(socket.AF_UNIX) as device:
        device.connect("\0" + os.environ["FENCE_SOCKET"])
        device.sendall(f"{action} {node} {round(1000 * delay_s)}\n".encode())
        answer = device.makefile().readline().strip()
    if answer not in ("on", "off"):
        raise Refused(answer)
    return answer


# ---- the verb `version` ----

def print_version(title, settings=()):
    """Prints the name with the version, and the settings: a dict, or words NAME=VALUE."""
    if isinstance(settings, dict):
        settings = [f"{name}={value}" for name, value in settings.items()]
    print(title, *settings, sep="\n")


def require(*programs):
    """Ends the file unless all these programs are on the PATH."""
    import shutil
    for program in programs:
        if not shutil.which(program):
            sys.exit(f"{program} is missing")


# ---- the verbs `start` and `manager` ----

WAS_READY = Mark(f"ready-{NODE}")  # this node has reported a role, in this life or an earlier one
_EXITED, _WANTED = Mark("server-exited", "/run"), Mark("server-wanted", "/run")
_REPLACED = Mark("server-replaced", "/run")
_STOPPED = Mark("server-stopped", "/run")  # ringleader sets it from `stop-server` to `revive`
_SERVER_PID = "/run/server.pid"


def _exit_status(process):
    """Waits for it, and returns the number that a shell would report."""
    return process.returncode if process.wait() >= 0 else 128 - process.returncode


def _disk_works():
    try:
        with open(os.path.join(NODE_DIR, ".probe"), "wb", buffering=0) as probe:
            os.unlink(probe.name)
            probe.write(bytes(4096))
            os.fsync(probe.fileno())
    except OSError:
        return False
    return True


def run_server(command, restart=False, on_line=None, on_start=None, on_exit=None,
               stop_signal=None, is_held=False, **keywords):
    """Runs a server as a service manager would. Returns its exit status, for sys.exit(), once the
    node has been shut down. SIGTERM reaches the server because it is in our process group. With
    stop_signal, the server gets that signal instead.

    A server that exits before the node was ever ready has a wrong configuration, and this returns
    at once. So it does if the disk fails or is full, and the node is then down until `revive`.
    Otherwise the node stays up, with the role `exited`. The server is started again after
    start_again(), or with restart=True after a second. `restart` may be a function of the status.
    With is_held=True, even the first start waits for start_again().

    `command` is a list of words, or a function that returns one for each start. on_start(process)
    is called after each start, on_line(text) with each line that the server prints, and on_exit()
    after each end. Other keywords are those of subprocess.Popen()."""
    import signal
    import subprocess
    stops, server = [], None

    def stop(*_):
        stops.append(True)
        if stop_signal and server:
            server.send_signal(stop_signal)

    signal.signal(signal.SIGTERM, stop)
    if stop_signal:
        keywords.update(start_new_session=True)
    if on_line:
        keywords.update(stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                        errors="replace")

    if is_held:
        print("The server is not started at boot.")
        _EXITED.set()
        wait_until(lambda: stops or _WANTED)

    while True:
        wait_until(lambda: stops or not SPARE)
        words = command() if callable(command) else command
        if stops:
            return 0
        server = subprocess.Popen(words, **keywords)
        write_lines(_SERVER_PID, [server.pid])
        _EXITED.clear()
        _WANTED.clear()
        if on_start:
            on_start(server)
        for line in server.stdout if on_line else ():
            print(line, end="")
            on_line(line)

        status = _exit_status(server)
        if on_exit:
            on_exit()
        if stops or not WAS_READY or not _disk_works():
            return status

        print(f"The server has exited with {status}.")
        _EXITED.set()
        restarts = restart(status) if callable(restart) else restart
        wait_until(lambda: stops or _WANTED, 1 if restarts else float("inf"))
        wait_until(lambda: stops or _WANTED or not _STOPPED)
        if stops:
            wait_until(lambda: not _REPLACED)
            return 0


def has_exited():
    """Tells whether the server of run_server() is down, and run_manager() has not replaced it."""
    return bool(_EXITED) and not _REPLACED


def server_pid():
    """Returns the process of run_server(), or the one by which run_manager() has replaced it."""
    return int(read_text(_SERVER_PID))


def stop_server(limit_s=90):
    """Sends SIGTERM to the server of run_server() if it runs, and waits for its end. As under
    systemd, one that has not ended within the limit gets SIGKILL."""
    import signal
    if not has_exited():
        os.kill(server_pid(), signal.SIGTERM)
    if wait_until(has_exited, limit_s):
        return

    print(f"The server has not shut down within {limit_s} s, and is killed.")
    attempt(os.kill, server_pid(), signal.SIGKILL)
    if not wait_until(has_exited, 10):
        raise Failed("the server has not stopped")


def start_again():
    """Lets run_server() start its server again, now or as soon as that has exited."""
    _WANTED.set()
    if not wait_until(lambda: not _WANTED, 30):
        _WANTED.clear()
        raise Failed("the server has not been started again")


def take_restart_option(default):
    """Returns `restart` for run_server(), by an option with the values of systemd's Restart=."""
    rules = {"no": lambda status: False, "on-abort": lambda status: status > 128,
             "on-failure": lambda status: status != 0, "always": lambda status: True}
    return rules[take_option("restart", default, *(rule for rule in rules if rule != default))]


def server_verb():
    """Returns the verb `server` for a file whose server is that of run_server()."""
    def server():
        if wait_until(has_exited, timeout_s=2):
            start_again()

    return server


def run_manager(command, on_start=None, replaces_server=False):
    """The verb `manager`: runs the command until it ends, and returns its exit status.

    Say replaces_server=True if it is the command that run_server() ran, as Patroni is. Then
    has_exited() and server_pid() speak of it, and run_server() waits for it when the node is shut
    down."""
    import signal
    import subprocess
    signal.signal(signal.SIGTERM, lambda *_: None)  # the command gets it, too
    manager = subprocess.Popen(command)
    if replaces_server:
        write_lines(_SERVER_PID, [manager.pid])
        _REPLACED.set()
    try:
        if on_start:
            on_start(manager)
        return _exit_status(manager)
    finally:
        _REPLACED.clear()


# ---- nodes that join and leave ----

SPARE = Mark(f"spare-{NODE}")  # while it is set, the role is `spare` and run_server() starts nothing


def begin_as(part):
    """Tells the others what this node is when the cluster is made: its kind, "spare", or a word of
    your own. They cannot see its options. Each `start` calls it, and a spare waits here until
    end_spare(). From then on that is like a member that has lost its disk."""
    path = f"{SHARED_DIR}/part-{NODE}"
    if not os.path.exists(path):
        if part == "spare":
            SPARE.set()
            WAS_READY.set()
        write_lines(path, [part])

    if not began_as("member"):
        sys.exit("no member is left to begin the cluster: give the option to one node only")
    wait_until(lambda: not SPARE)


def began_as(*parts):
    """Returns the nodes that have given one of these words to begin_as(). It waits for all."""
    return [node for node in NODES
            if wait_until(lambda: read_text(f"{SHARED_DIR}/part-{node}")).strip() in parts]


def take_join_option():
    """Returns the word for begin_as(): "spare" with the option join=manual, or else the kind."""
    return "spare" if take_option("join", "auto", "manual") == "manual" else KIND


def require_spare():
    if not SPARE:
        raise Refused(f"{NODE} is no spare: that needs the option {NODE}:join=manual, or `leave`")


def end_spare():
    """The beginning of the action `join`: lets the server of a spare start."""
    require_spare()
    _WANTED.set()
    SPARE.clear()


def become_spare():
    """The end of the action `leave`: stops the server until end_spare()."""
    if SPARE:
        raise Refused(f"{NODE} is a spare already")
    stop_server()
    SPARE.set()


def membership_actions(has_joined):
    """Returns the verbs `join` and `leave` for a server that joins by itself once it runs."""
    def join():
        end_spare()
        if not wait_until(has_joined, timeout_s=120, every_s=0.3):
            raise Failed(f"{NODE} has not joined the cluster")
        return f"{NODE} has joined the cluster"

    def leave():
        become_spare()
        return f"{NODE} has left the cluster"

    return join, leave


# ---- the verbs `state`, `write`, `read` and `lookup` ----

def _answer(line):
    """Unbuffered, print() writes the newline apart, and so wakes the reader twice."""
    sys.stdout.write(f"{line}\n")


def report_roles(role, can_fail_over=None, for_all=False, first_life_only=False):
    """The loop of `state`. Prints what role() returns, "ROLE [TERM [LEADER]]", five times a second.
    After a failure, or for None, the role is `unknown` or `exited`.

    The node is `starting` until role() first answers, in each of its lives. With can_fail_over, it
    is so instead until that function has once returned true, in any life. With for_all=True, it is
    enough that it has done so on one node. With first_life_only=True, a node that was killed before
    that does not wait again."""
    ready, has_answered = Mark("ready") if for_all else WAS_READY, False
    if first_life_only:
        has_begun = Mark(f"begun-{NODE}")
        (ready if has_begun else has_begun).set()

    while True:
        if can_fail_over and not ready and attempt(can_fail_over):
            ready.set()

        if SPARE:
            line = "spare"
        else:
            line = attempt(role) if ready or not can_fail_over else None
        if line and not has_answered:
            has_answered = True
            WAS_READY.set()

        has_started = ready if can_fail_over else has_answered
        _answer(line or ("exited" if has_exited() else "unknown" if has_started else "starting"))
        time.sleep(0.2)


def log_client(text):
    sys.stderr.write(f"client: {text}\n")


def answer_writes(put):
    """The loop of `write`. put(number) returns once the write is acknowledged: the node that has
    done that, or None if it cannot know. Refused means `no`, and another failure `unknown`.
    The log gets each reason once, until a write succeeds again."""
    has_begun, told = bool(WAS_READY), set()  # while the cluster starts, failures are no news
    for line in sys.stdin:
        try:
            node = _put_and_note(put, int(line)) if HAS_CONSUMER else put(int(line))
        except failures() as error:
            _answer("no" if isinstance(error, Refused) else "unknown")
            reason = _reason(error)[:200]
            kind = "".join(filter(str.isalpha, reason))
            if has_begun and kind not in told:
                told.add(kind)
                log_client(f"a write fails: {reason}")
        else:
            _answer(f"yes {node}" if node else "yes")
            if told:
                log_client("writes succeed again")
            has_begun, told = True, set()


def answer_lookups(find):
    """The loop of `lookup`. find(number) returns whether the number is there, and the node that has
    said so or None. A failure means `unknown`."""
    for line in sys.stdin:
        try:
            is_there, node = find(int(line))
            _answer(("found" if is_there else "missing") + (f" {node}" if node else ""))
        except failures():
            _answer("unknown")


def print_numbers(numbers):
    """The answer to `read`."""
    sys.stdout.write("".join(f"{number}\n" for number in numbers))


# ---- clients that stay with one primary ----
#
# connect(host) returns a server that has is_primary(), put(number), has(number) and numbers().
# Behind a proxy it also needs node(), which returns its name, or None if it cannot know.

def _link_to_primary(connect):
    def connect_to_primary(host):
        server = connect(host)
        if not FIXED_HOSTS and not server.is_primary():
            raise Refused("it is not the primary")
        return server

    return ClientLink(connect_to_primary, proxies() or NEAREST)


def write_to_primary(connect):
    """The verb `write`. The client stays with the first primary that it finds, until that fails."""
    primary = _link_to_primary(connect)

    def put(number):
        with primary as server:
            node = node_behind(primary)
            server.put(number)
        return node

    answer_writes(put)


def look_up_at_primary(connect):
    """The verb `lookup`. It asks the server on this node whenever that claims to be the primary."""
    local, primary = Link(connect, [NODE]), _link_to_primary(connect)

    def is_primary_here():
        with local as server:
            return server.is_primary()

    def find(number):
        link = local if NODE in MEMBERS and attempt(is_primary_here) else primary
        with link as server:
            if link is primary and not server.is_primary():
                raise Refused("it is no longer the primary")
            return server.has(number), node_behind(link)

    answer_lookups(find)


def read_from_primary(connect):
    """The verb `read`. It fails while there are two primaries: nobody knows whose data lasts."""
    servers = filter(None, (attempt(connect, host) for host in NEAREST))
    primaries = [server for server in servers if attempt(server.is_primary)]
    if len(primaries) != 1:
        raise Failed(f"{len(primaries)} primaries answer")
    print_numbers(primaries[0].numbers())


class _SqlServer:
    """Keeps the numbers in a table. rows(statement) is left to each kind of server."""
    table, ballast, _node = "writes", "ballast", None

    def query(self, statement):
        """Returns the first column."""
        return [row[0] for row in self.rows(statement)]

    def node(self):
        self._node = self._node or self._ask_node()
        return self._node

    def hold(self, name, statements, said):
        """Runs the statements, and ends the action with that line. A process stays behind, which
        keeps the session open until release(name), and then commits."""
        held = Mark(f"held-{name}", "/run")
        if held:
            raise Refused(f"the last {name} on {NODE} has not been ended")
        for statement in statements:
            self.rows(statement)

        held.set()
        if os.fork() != 0:
            print(said, flush=True)
            os._exit(0)  # a regular exit would close the session

        wait_until(lambda: not held)
        try:
            self.rows("commit")
            self.close()
            write_lines(f"{held.path}.result", [""])
        except failures() as error:
            write_lines(f"{held.path}.result", [str(error) or type(error).__name__])
        os._exit(0)

    def put(self, number):
        self.rows(f"insert into {self.table} values ({number})")

    def has(self, number):
        return bool(self.rows(f"select number from {self.table} where number = {number}"))

    def numbers(self):
        return self.query(f"select number from {self.table}")


def release(name):
    """Ends the session that hold() has left on this node. Fails if its commit does."""
    held = Mark(f"held-{name}", "/run")
    if not held:
        raise Refused(f"no {name} has been begun on {NODE}")

    attempt(os.unlink, f"{held.path}.result")
    held.clear()
    if error := wait_until(lambda: read_text(f"{held.path}.result")).strip():
        raise Failed(error)


def sql_actions(connect):
    """Returns the verbs `load`, `begin`, `lock`, `commit` and `alter-table`, and takes the option
    load-mb. `connect` is Postgres or Mysql."""
    size_mb = take_load_option()

    def local():
        return connect(NODE, timeout_s=600)

    def load():
        """Each megabyte is one transaction."""
        server = local()
        for _ in range(size_mb):
            values = ",".join(f"('{os.urandom(500).hex()}')" for _ in range(1000))
            server.rows(f"insert into {connect.ballast} (filler) values {values}")
        return f"{size_mb} MB are written"

    def begin():
        insert = f"insert into {connect.ballast} (filler) values ('')"
        local().hold("transaction", ["begin", insert],
                     "a transaction has written a row, and stays open")

    def lock():
        local().hold("transaction", ["begin", connect.LOCK],
                     "a transaction has locked the clients' table")

    def commit():
        release("transaction")
        return "the transaction is committed"

    def alter_table():
        local().rows(connect.REWRITE)
        return "the table of `load` is rewritten"

    return load, begin, lock, commit, alter_table


def take_init_option():
    """Returns the whole path of the option init=FILE, or None."""
    path = take_option("init", None)
    if path is not None and not os.path.isfile(path):
        sys.exit(f"invalid option init={path}: there is no such file")
    return path and os.path.abspath(path)


class Postgres(_SqlServer):
    """A connection to PostgreSQL, by psycopg2. The timeouts are the client's, because a commit that
    the server cancels succeeds without its replica."""
    SCHEMA = ("create table writes (number bigint); create index on writes (number);"
              " create table ballast (filler text)")
    LOCK = "lock table writes in exclusive mode"
    REWRITE = "alter table ballast alter filler type text using filler || ''"

    @staticmethod
    def library():
        import psycopg2.extensions
        add_failures(psycopg2.Error)
        return psycopg2

    def __init__(self, host, timeout_s=2):
        self.psycopg2, self.timeout_s = self.library(), timeout_s
        self.connection = self.psycopg2.connect(host=host, port=5432, dbname="postgres",
                                                user="postgres", sslmode="disable", async_=True)
        self.close = self.connection.close
        self._wait(min(timeout_s / 2, 10))

    def _wait(self, timeout_s):
        import select
        while (need := self.connection.poll()) != self.psycopg2.extensions.POLL_OK:
            reads = need == self.psycopg2.extensions.POLL_READ
            sets = ([self.connection], []) if reads else ([], [self.connection])
            if not any(select.select(*sets, [], timeout_s)):
                raise TimeoutError

    def rows(self, statement):
        cursor = self.connection.cursor()
        cursor.execute(statement)
        self._wait(self.timeout_s)
        return cursor.fetchall() if cursor.description else []

    def _ask_node(self):
        address = self.query("select host(inet_server_addr())")[0]
        return next((node for node in MEMBERS if address_of(node) == address), None)

    def is_primary(self):
        return self.query("select not pg_is_in_recovery()")[0]

    def role(self):
        """Returns a line for `state`. The term is the timeline ID."""
        return self.query("""select case when pg_is_in_recovery()
            then concat_ws(' ', 'follower', coalesce(nullif(received_tli, 0)::text, '-'),
                           sender_host)
            else 'leader ' ||
                 ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int end
            from (select) as one left join pg_stat_wal_receiver on status = 'streaming'""")[0]


def follow_cascade(line):
    """Takes this node's line from Postgres.role(). If its sender streams from a third node, returns
    the line with the node at the head of that chain. Each node has to pass its lines through here:
    they are shared as files, because a question over a cut link would delay the role."""
    def note_of(host):
        return f"{SHARED_DIR}/sender-of-{host}"

    words = line.split()
    sender = "".join(words[2:])
    for note in note_of(NODE), note_of(IP):
        if attempt(read_text, note) != f"{sender}\n":
            write_lines(note, [sender])

    for _ in MEMBERS if sender else ():
        words[2] = (attempt(read_text, note_of(words[2])) or "").strip() or words[2]
    return " ".join(words)


def postgres_actions():
    """Returns sql_actions(), `pg-promote`, `pause-replication` and `resume-replication`."""
    def pause_replication():
        Postgres(NODE, timeout_s=30).rows("select pg_wal_replay_pause()")
        return f"{NODE} receives WAL, but replays none"

    def resume_replication():
        Postgres(NODE, timeout_s=30).rows("select pg_wal_replay_resume()")
        return f"{NODE} replays WAL again"

    def pg_promote():
        if Postgres(NODE, timeout_s=70).query("select pg_promote()") != [True]:
            raise Failed(f"{NODE} is still in recovery")
        return f"{NODE} is promoted"

    return (*sql_actions(Postgres), pg_promote, pause_replication, resume_replication)


def postgres_schema_command(init):
    """Returns the psql that makes the tables and runs the file `init`, if that is not None. A
    connection string has to follow."""
    return [f"{postgres_programs()}/psql", "-X", "--set=ON_ERROR_STOP=1", "-c", Postgres.SCHEMA,
            *(["-f", init] if init else [])]


class Mysql(_SqlServer):
    """A connection to MySQL or MariaDB, by PyMySQL, as root without a password."""
    table, ballast = "ring.writes", "ring.ballast"
    SCHEMA = ["create user root;", "grant all on *.* to root with grant option;",
              "create database ring;", "create table ring.writes (number bigint primary key);",
              "create table ring.ballast (id bigint auto_increment primary key, filler text);"]
    LOCK = "select count(*) from ring.writes for update"
    REWRITE = "alter table ring.ballast force"
    REFUSALS = 1047, 1290  # Galera is not ready; the server is read-only

    @staticmethod
    def library():
        import pymysql
        add_failures(pymysql.Error)
        return pymysql

    def __init__(self, host, timeout_s=2):
        self.pymysql = self.library()
        self.connection = self.pymysql.connect(host=host, user="root", autocommit=True,
                                               connect_timeout=1, read_timeout=timeout_s,
                                               ssl_disabled=True)
        self.close = self.connection.close

    def rows(self, statement):
        cursor = self.connection.cursor()
        try:
            cursor.execute(statement)
        except self.pymysql.Error as error:
            kind = Refused if error.args[0] in self.REFUSALS else Failed
            raise kind(error.args[-1]) from error
        return cursor.fetchall()

    def _ask_node(self):
        return self.query("select @@report_host")[0]


def mysql_actions():
    """Returns sql_actions(), `pause-replication` and `resume-replication`. The pause is a backup's
    read lock, because the applier of a running group cannot be stopped."""
    def pause_replication():
        Mysql(NODE, timeout_s=30).hold("pause", ["flush tables with read lock"],
                                       f"{NODE} applies no writes")

    def resume_replication():
        release("pause")
        return f"{NODE} applies writes again"

    return (*sql_actions(Mysql), pause_replication, resume_replication)


# ---- what surrounds PostgreSQL: scripts, an archive, passwords and PgBouncer ----

class Hooks:
    """Stands in for the scripts that operators give to a system. It takes the options
    `hook.NAME=BEHAVIOUR` for these names: ok, fail, hang, a delay such as 5s, or 5s,fail."""
    FOLDER = "/run/hooks"

    def __init__(self, *names):
        self.given = {}
        for name, behaviour in take_prefixed("hook.").items():
            if name not in names:
                sys.exit(f"invalid option hook.{name}: the hooks are {', '.join(names)}")
            self.given[name] = [self._step(name, word) for word in str(behaviour).split(",")]

    @staticmethod
    def _step(name, word):
        steps = {"ok": ":", "hang": "sleep 1000000",
                 "fail": f'echo "hook {name} fails" >&2; exit 1'}
        if word.endswith("s") and word[:-1].replace(".", "", 1).isdecimal():
            return f"sleep {word[:-1]}"
        return steps.get(word) or sys.exit(
            f"invalid option hook.{name}: expected ok, fail, hang or a delay such as 5s")

    def script(self, name):
        """Writes the script, and returns its path. It logs its arguments."""
        path = f"{self.FOLDER}/{name}"
        os.makedirs(self.FOLDER, exist_ok=True)
        write_lines(f"{path}.draft", ["#!/bin/sh", f'echo "hook {name} begins:" "$@" >&2',
                                      *self.given[name], f'echo "hook {name} ends" >&2'])
        os.chmod(f"{path}.draft", 0o755)
        os.replace(f"{path}.draft", path)
        return path

    def before(self, name, command, arguments=""):
        """Returns a line for a shell, which runs the command unless such a hook has failed."""
        if name not in self.given:
            return command
        return f"{self.script(name)} {arguments} && ({command})"


class WalArchive:
    """A folder that all nodes share. It takes the option archive."""
    HOOKS = "archive_command", "restore_command"

    def __init__(self, hooks):
        self.hooks, self.mode = hooks, take_option("archive", "off", "on", "always")
        for name in self.HOOKS:
            if name in hooks.given and self.mode == "off":
                sys.exit(f"invalid option hook.{name}: it needs archive=on")

    def settings(self):
        """Returns those of postgresql.conf. A file is never replaced by one that differs."""
        import shlex
        if self.mode == "off":
            return {}

        os.makedirs(f"{SHARED_DIR}/archive", exist_ok=True)
        file = shlex.quote(f"{SHARED_DIR}/archive") + "/%f"
        store = (f"if test -e {file}; then cmp %p {file};"
                 f" else cp %p {file}.$NODE && mv {file}.$NODE {file}; fi")
        fetch = f"test -e {file} && cp {file} %p"
        return {"archive_mode": self.mode,
                "archive_command": self.hooks.before("archive_command", store, "%f"),
                "restore_command": self.hooks.before("restore_command", fetch, "%f")}


class PostgresAccess:
    """Takes the options password and hba. With a password, the nodes connect to each other as this
    user. The clients remain `postgres`, and need none."""

    def __init__(self, user):
        self.password, self.first_lines = take_option("password", ""), take_option("hba", "")
        self.user = user if self.password else "postgres"

    def hba_lines(self):
        lines = [line.strip() for line in self.first_lines.split(";") if line.strip()]
        if self.password:
            lines.append(f"host all,replication {self.user} all md5")  # that includes SCRAM
        return [*lines, "host all,replication all all trust"]


class PgBouncer:
    """Runs on each member, between HAProxy and PostgreSQL, if an option pgbouncer.NAME is given."""
    PORT, CONFIGURATION = 6432, "/run/pgbouncer.ini"

    def __init__(self):
        self.settings = take_prefixed("pgbouncer.")
        self.port = self.PORT if self.settings else None

    def start(self):
        import shutil
        import subprocess
        if not self.settings or KIND != "member":
            return
        program = shutil.which("pgbouncer", path=f"{os.environ['PATH']}:/usr/sbin")
        if not program:
            sys.exit("PgBouncer is not installed: sudo apt install pgbouncer")
        if not began_as("proxy"):
            sys.exit("invalid option: PgBouncer gets its clients from a node such as "
                     "--set kinds=D=proxy")

        settings = {"listen_addr": "0.0.0.0", "listen_port": self.PORT, "auth_type": "any",
                    "unix_socket_dir": "/run", "admin_users": "postgres", **self.settings}
        write_lines(self.CONFIGURATION, [
            "[databases]", f"* = host={IP} user=postgres",
            "[pgbouncer]", *(f"{name} = {value}" for name, value in settings.items())])
        pooler = subprocess.Popen([*not_root(), program, self.CONFIGURATION], cwd="/")
        wait_until(lambda: pooler.poll() is not None or listens(IP, self.PORT))
        if pooler.returncode is not None:
            sys.exit(1)

    def tool(self, text):
        """Sends a command such as PAUSE to its console."""
        return output(f"{postgres_programs()}/psql", "-XAt", "-F", " | ", "-c", text,
                      f"host={IP} port={self.PORT} user=postgres dbname=pgbouncer", reason="error")


# ---- HAProxy on the nodes of the kind `proxy` ----

_proxy = None  # the one that was given to main()


class Proxy:
    """Sends clients to the first member that passes an HTTP health check. `check` is the port and
    the path of the system's own. Or it is a function that tells whether this node should get
    clients, which each member then serves, as the usual script under xinetd does. Or it is a list
    of lines of haproxy.cfg for another check, which is empty if connecting is enough."""
    CHECK_PORT, CONFIGURATION = 9200, "/run/haproxy.cfg"

    def __init__(self, port, check, mode="tcp", member_port=None):
        self.port, self.check, self.mode = port, check, mode
        self.member_port = member_port or port
        self.interval_ms = take_option("proxy-inter-ms", 500 if SHORT else 2000)
        self.fall, self.rise = take_option("proxy-fall", 3), take_option("proxy-rise", 2)
        self.closes = take_option("proxy-sessions", "close", "keep") == "close"
        self.balance = take_option("proxy-balance", "first", "roundrobin", "leastconn")

    def start(self):
        import shutil
        if not shutil.which("haproxy"):
            sys.exit("HAProxy is not installed: sudo apt install haproxy")
        begin_as("proxy")

        check_port, check_lines = self.port, self.check
        if not isinstance(self.check, list):
            check_port, path = (self.CHECK_PORT, "/") if callable(self.check) else self.check
            check_lines = f"option httpchk HEAD {path}", "http-check expect status 200"
        write_lines(self.CONFIGURATION, [
            "global", "maxconn 200", "nbthread 1",
            "listen members", f"bind :{self.port}", f"mode {self.mode}", f"balance {self.balance}",
            "timeout connect 2s", "timeout check 2s", "timeout client 30m", "timeout server 30m",
            *check_lines,
            f"default-server check port {check_port} inter {self.interval_ms} fall {self.fall}"
            f" rise {self.rise}" + " on-marked-down shutdown-sessions" * self.closes
            + " check-ssl verify none" * (check_port in TLS_PORTS),
            *(f"server {node} {node}:{self.member_port}" for node in MEMBERS)])
        sys.exit(run_server(["haproxy", "-db", "-f", self.CONFIGURATION], restart=True))

    def state(self):
        """It looks for the listening socket, because a connection would reach a member."""
        listener = f":{self.port:04X} 00000000:0000 0A"
        report_roles(lambda: "proxy" if listener in read_text("/proc/net/tcp") else None)

    def serve_check(self):
        import socketserver
        check = self.check

        class Request(socketserver.BaseRequestHandler):
            def handle(self):
                attempt(self.request.recv, 4096)
                status = b"200 OK" if attempt(check) else b"503 Service Unavailable"
                attempt(self.request.sendall, b"HTTP/1.0 %s\r\nContent-Length: 0\r\n\r\n" % status)

        if began_as("proxy"):
            server = socketserver.ThreadingTCPServer(("", self.CHECK_PORT), Request)
            server.daemon_threads = True
            server.serve_forever()

    def step_in(self, verb):
        """Does the proxy's part of this verb, and returns if the file has a part, too."""
        if KIND == "proxy" and verb in ("start", "state"):
            getattr(self, verb)()
        elif KIND == "proxy" and verb not in ("write", "lookup", "read", "before-start",
                                              "after-start", "consume-on", "consume-off",
                                              "starve-on", "starve-off"):
            sys.exit(f"{NODE} is a proxy, and has no action {verb}")
        elif KIND == "member" and verb == "start" and callable(self.check):
            import threading
            threading.Thread(target=self.serve_check, daemon=True).start()


def proxies():
    """Returns the proxies through which this client goes. One beside a member uses none."""
    if not _proxy or NODE in MEMBERS:
        return []
    return began_as("proxy") if OUTSIDE else [NODE]


def node_behind(link):
    """Returns the member at the other end of an open link, also through a proxy, or None."""
    return link.host if link.host in MEMBERS else link.connection.node()


# ---- the action `load` ----

def take_load_option():
    """Returns how many megabytes the action `load` writes."""
    return take_option("load-mb", 32)


def load(size_mb, put):
    """Calls put(key, text) with new keys and 50 kB of random text each, up to that size.
    Under `load-on` the keys are the same each time."""
    import base64
    prefix = "steady" if sys.argv[1:2] == ["load-on"] else os.urandom(4).hex()
    for count in range(20 * size_mb):
        put(f"{prefix}-{count}", base64.b64encode(os.urandom(37_500)).decode())
    return f"{size_mb} MB are written"


# ---- a service on an address that moves between the nodes ----

SERVICE_ADDRESS, _SERVICE_PORT, _IP_FREEBIND = "10.77.0.250", 7000, 15
_SERVICE_WRITES = f"{SHARED_DIR}/writes"


def has_address():
    return f" {SERVICE_ADDRESS}\n" in read_text("/proc/net/fib_trie")


def serve_on_address(forks=True):
    """Starts a process that answers each number with this node's name, whenever the node has the
    address. The numbers go into a file that all nodes share, so none can be lost.
    With forks=False, this process does that itself."""
    import socket
    if forks and os.fork() != 0:
        return

    service = socket.socket(type=socket.SOCK_DGRAM)
    service.setsockopt(socket.IPPROTO_IP, _IP_FREEBIND, 1)
    service.bind((SERVICE_ADDRESS, _SERVICE_PORT))
    with open(_SERVICE_WRITES, "ab", buffering=0) as writes:
        while True:
            try:
                number, client = service.recvfrom(64)
                writes.write(b"%d\n" % int(number))
                service.sendto(NODE.encode(), client)
            except (OSError, ValueError):
                pass


def write_to_address():
    """The verb `write` for that service."""
    import socket

    def put(number):
        with socket.socket(type=socket.SOCK_DGRAM) as link:  # a new port: late answers miss it
            link.settimeout(1)
            link.sendto(b"%d" % number, (SERVICE_ADDRESS, _SERVICE_PORT))
            return link.recv(64).decode()

    answer_writes(put)


def read_from_address():
    """The verb `read` for that service. The last line may not be whole yet."""
    print_numbers(read_text(_SERVICE_WRITES).split("\n")[:-1])


# ---- options for one node ----

def require_same(settings, group="all"):
    """For `start`: ends the file unless all nodes of the group begin with these settings."""
    if WAS_READY:
        return
    own, first = f"{SHARED_DIR}/common-{NODE}", f"{SHARED_DIR}/common-to-{group}"
    write_lines(own, (f"{name}={value}" for name, value in settings.items()))
    attempt(os.link, own, first)
    if odd := set(read_text(own).splitlines()) ^ set(read_text(first).splitlines()):
        sys.exit(f"invalid option: {min(odd).partition('=')[0]} must be the same on all nodes")


# ---- actions ----

def successors(able):
    """For `resign`: returns these nodes, or only the TARGET. Fails if that is not among them."""
    able = list(able)
    if TARGET and TARGET not in able:
        raise Refused(f"{TARGET} is not able to take over")
    return [TARGET] if TARGET else able


def _print_to_log():
    """For a process that outlives its action. Its lines could be told as the action's answer."""
    for output_fd in (1, 2) if "LOG_FD" in os.environ else ():
        attempt(os.dup2, int(os.environ["LOG_FD"]), output_fd)


def _repeat_in_background(name, step, every_s):
    """Leaves a process that calls step() for the rest of the node's life, unless there is one."""
    runs = Mark(f"repeats-{name}", "/run")
    if runs:
        return
    runs.set()
    if os.fork() != 0:
        return

    _print_to_log()
    try:
        while True:
            time.sleep(every_s)
            step()
    finally:
        runs.clear()


def watch_action(view):
    """Returns the verb `watch`. view() returns a word for each node that this node lists."""
    def log_view():
        try:
            words = view()
            lines = [f"sees {node} as {words.get(node, 'absent').lower()}." for node in MEMBERS]
        except failures() as error:
            lines = [f"does not answer with its view: {_reason(error)[:200]}"]
        attempt(sys.stderr.write, "".join(f"{NODE} {line}\n" for line in lines))

    def watch():
        log_view()
        _repeat_in_background("watch", log_view, every_s=2)
        return f"{NODE} logs its view every 2 s"

    return watch


def steady_load_actions(load_once):
    """Returns the verbs `load-on` and `load-off`. load_once() must not use ever more disk."""
    wanted = Mark("load-wanted", "/run")

    def one_round():
        try:
            if wanted:
                log_client(f"load: {load_once()}")
        except (*failures(), SystemExit) as error:
            log_client(f"load fails: {_reason(error)[:200]}")
            time.sleep(1)

    def load_on():
        wanted.set()
        _repeat_in_background("load", one_round, every_s=0.2)
        return f"{NODE} writes until load-off"

    def load_off():
        if not wanted:
            raise Refused(f"no load-on has been called on {NODE}")
        wanted.clear()
        return f"{NODE} begins no further round of load"

    return load_on, load_off


def erase_action(*patterns):
    """Returns the verb `erase`, which deletes what these glob patterns match in NODE_DIR."""
    def erase():
        from pathlib import Path
        folder = Path(os.environ["NODE_DIR"])
        paths = [path for pattern in patterns for path in folder.glob(pattern)]
        if not paths:
            raise Refused(f"{NODE} has no data on its disk")
        output("rm", "-rf", "--", *paths)
        return f"the data on the disk of {NODE} is deleted"

    return erase


# ---- clients that stay connected: consumers, and holders of leases ----

HAS_CONSUMER = Mark("has-consumer")
_ACKNOWLEDGED = f"{SHARED_DIR}/acknowledged"


def log_line(text):
    attempt(sys.stderr.write, f"{text}\n")


def background_actions(name, run):
    """Returns the verbs NAME-on and NAME-off. In between, a process of the node calls run()."""
    def switch_on():
        return _begin_loop(name, run)

    def switch_off():
        return _end_loop(name)

    switch_on.__name__, switch_off.__name__ = f"{name}_on", f"{name}_off"
    return switch_on, switch_off


def target_first():
    """Returns the hosts for a client that an action starts: the target, or else this node, and then
    the other members. On a proxy, it is only that."""
    return proxies() or sorted(NEAREST, key=lambda member: member != TARGET)


def stay_connected(label, use):
    """Calls use(host) for ever, with each of target_first() in turn, and logs why it has ended."""
    import itertools
    for host in itertools.cycle(target_first()):
        try:
            use(host)
            log_line(f"{label} fails: the server has ended it")
        except failures() as error:
            log_line(f"{label} fails: {_reason(error)[:200]}")
        time.sleep(0.5)


def _append_line(path, line):
    with open(path, "a") as file:
        file.write(f"{line}\n")


def _put_and_note(put, number):
    """Tells the consumers which writes they have to get."""
    begun_s = time.monotonic()
    node = put(number)
    _append_line(_ACKNOWLEDGED, f"{number} {begun_s} {time.monotonic()}")
    return node


def _whole_lines(path):
    return (attempt(read_text, path) or "").split("\n")[:-1]


def note_consumed(number, group="all"):
    _append_line(f"{SHARED_DIR}/consumed-by-{group}", number)


def consumed(group="all"):
    """Returns the numbers of note_consumed(), with repetitions."""
    return [int(line) for line in _whole_lines(f"{SHARED_DIR}/consumed-by-{group}")]


class Deliveries:
    """Compares what consumers have received with the writes that were begun after since_s."""
    OVERTAKEN_S = 2  # a write is missed once one that was begun so much later has arrived

    def __init__(self, since_s):
        self.since_s, self.missed, self.duplicates = since_s, set(), 0

    def findings(self, writes, received):
        """Yields each gap and duplicate once. A write is (number, begun_s, acknowledged_s)."""
        distinct = set(received)
        latest_s = max((begun_s for number, begun_s, _ in writes if number in distinct), default=0)
        missed = {number for number, begun_s, acknowledged_s in writes if begun_s > self.since_s
                  and acknowledged_s < latest_s - self.OVERTAKEN_S} - distinct
        duplicates = len(received) - len(distinct)

        if missed - self.missed:
            yield f"misses acknowledged writes: {len(missed - self.missed)}"
        if self.missed - missed:
            yield f"gets missed writes late: {len(self.missed - missed)}"
        if duplicates > self.duplicates:
            yield f"gets duplicates: {duplicates - self.duplicates}"
        self.missed, self.duplicates = missed, duplicates


def _report_consumer(arrivals_s, group):
    """Logs once a second how the consumer fares. Another thread appends to the list of times."""
    deliveries, count, idle_s = None, 0, 0
    while True:
        time.sleep(1)
        before, count = count, len(arrivals_s)
        idle_s = 0 if count > before else idle_s + 1
        if count > before:
            log_line(f"consumer receives messages: {count - before}")
            deliveries = deliveries or Deliveries(since_s=arrivals_s[0])
            writes = [tuple(map(float, line.split())) for line in _whole_lines(_ACKNOWLEDGED)]
            for finding in deliveries.findings(writes, consumed(group)):
                log_line(f"consumer {finding}")
        elif idle_s >= 3:
            log_line(f"consumer gets nothing for {idle_s} s")


def consumer_actions(receive, competes=False):
    """Returns the verbs `consume-on` and `consume-off`. receive(host) connects, and yields the
    number of each write that arrives. With competes=True, a write goes to only one consumer."""
    def run():
        import threading
        arrivals_s, group = [], "all" if competes else os.urandom(4).hex()

        def consume(host):
            for number in receive(host):
                note_consumed(number, group)
                arrivals_s.append(time.monotonic())

        HAS_CONSUMER.set()
        threading.Thread(target=_report_consumer, args=[arrivals_s, group], daemon=True).start()
        stay_connected("consumer", consume)

    return background_actions("consume", run)


def _ask_on(stream, command):
    stream.write(f"{command}\r\n".encode())
    stream.flush()
    return _read_redis(stream)


def redis_messages(host, port, subscription):
    """Sends a command such as "subscribe news", and yields the text of each message."""
    with open_stream(host, port, waits=True) as stream:
        attempt(_ask_on, stream, f"AUTH {REDIS_USER} -")
        _ask_on(stream, subscription)
        while (push := _read_redis(stream))[0].endswith("message"):
            yield push[2]


class RedisFeed:
    """The option `consumer` of Redis. The key is in the same slot as that of the clients."""
    KEY = "{writes}feed"
    SENDS = {"subscribe": f"PUBLISH {KEY}", "ssubscribe": f"SPUBLISH {KEY}",
             "blpop": f"RPUSH {KEY}", "xreadgroup": f"XADD {KEY} * number"}

    def __init__(self):
        self.kind = take_option("consumer", *self.SENDS)

    def put(self, ask, number):
        """Writes the number with ask(command), and passes it on if there is a consumer."""
        ask(f"SADD writes {number}")
        if HAS_CONSUMER:
            ask(f"{self.SENDS[self.kind]} {number}")

    def receive(self, host):
        if self.kind.endswith("subscribe"):
            yield from redis_messages(host, 6379, f"{self.kind} {self.KEY}")
            return

        with open_stream(host, 6379, waits=True) as stream:
            def ask(command):
                return _ask_on(stream, command)

            attempt(ask, f"AUTH {REDIS_USER} -")
            while self.kind == "blpop":
                yield ask(f"BLPOP {self.KEY} 0")[1]

            attempt(ask, f"XGROUP CREATE {self.KEY} all 0 MKSTREAM")
            while True:
                (_, entries), = ask(f"XREADGROUP GROUP all {NODE} BLOCK 0 STREAMS {self.KEY} >")
                for entry_id, (_, number) in entries:
                    yield number
                    ask(f"XACK {self.KEY} all {entry_id}")

    def actions(self, find_master):
        """The consumer connects to the target of `consume-on`, or else to find_master()."""
        return consumer_actions(lambda _: self.receive(TARGET or find_master()),
                                competes=not self.kind.endswith("subscribe"))


# ---- tools, from which options define actions ----
#
# A tool is a function that takes the text of a request. It returns the answer as text, or raises a
# failure with it. The head of the file lists the names of its tools under `# tools:`.

TOOL_TIMEOUT_S = 600  # for each step of a request; ringleader ends an action after its patience


def split_words(text):
    """Splits at blanks outside of quotes. Nothing else of a shell applies."""
    import shlex
    try:
        return shlex.split(text)
    except ValueError as error:
        raise Refused(str(error)) from error


def parse_json(text, **keywords):
    import json
    try:
        return json.loads(text, **keywords)
    except ValueError as error:
        raise Refused(f"the request has no valid JSON: {error}") from error


def as_text(answer):
    import json
    return answer if isinstance(answer, str) else json.dumps(answer, default=str)


def program_tool(*command, variables=dict):
    """Returns a tool that runs this command with further arguments, and with the variables of the
    dict that variables() returns."""
    def run(text):
        import subprocess
        done = subprocess.run([*command, *split_words(text)], env={**os.environ, **variables()},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              errors="replace", cwd=NODE_DIR)
        if done.returncode:
            raise Failed(done.stdout.strip() or f"it exits with {done.returncode}")
        return done.stdout

    return run


def sql_tool(connect):
    """Returns a tool for statements with semicolons between them. They share one session on this
    node's server, or on a proxy through that. A loop keeps its session until a statement fails."""
    link = Link(lambda host: connect(host, timeout_s=TOOL_TIMEOUT_S), [NODE])

    def run(text):
        import re
        statements = re.findall(r"""(?:'[^']*'|"[^"]*"|--.*|\$\$(?s:.*?)\$\$|[^;])+""", text)
        with link as server:
            rows = [row for one in statements if one.strip() for row in server.rows(one)]
        return "\n".join(" | ".join(map(str, row)) for row in rows)

    return run


def postgres_tools():
    """Returns the tools `sql` and `pg_ctl`, for a database in NODE_DIR/data, and PostgreSQL's own
    clients. These connect to this node unless they are given --host."""
    def pg_ctl(text):
        return program_tool(*not_root(), f"{postgres_programs()}/pg_ctl",
                            "-D", f"{NODE_DIR}/data")(text)

    def client(name, *flags):
        variables = {"PGHOST": NODE, "PGUSER": "postgres", "PGDATABASE": "postgres"}
        return lambda text: program_tool(f"{postgres_programs()}/{name}", *flags,
                                         variables=lambda: variables)(text)

    return {"sql": sql_tool(Postgres), "pg_ctl": pg_ctl,
            "pg_recvlogical": client("pg_recvlogical", "--dbname=postgres"),
            **{name: client(name) for name in ("pg_receivewal", "pg_basebackup", "pgbench")}}


def redis_tool(port):
    """Returns a tool for commands with semicolons or newlines between them, on one connection."""
    def flatten(answer):
        if not isinstance(answer, list):
            return "(nil)" if answer is None else answer
        return ("\n" if answer and isinstance(answer[0], list) else " ").join(map(flatten, answer))

    def run(text):
        import re
        commands = re.findall(r"""(?:'[^'\n]*'|"[^"\n]*"|[^;\n])+""", text)
        return "\n".join(flatten(ask_redis(NODE, port, command, TOOL_TIMEOUT_S))
                         for command in commands if command.strip())

    return run


def _http_tool(text):
    import re
    parts = re.fullmatch(r"([A-Z]+) +([\w.-]*):(\d+)(/\S*)\s*(.*)", text, re.DOTALL)
    if not parts:
        raise Refused("expected METHOD [HOST]:PORT/PATH [JSON], as in GET :8008/health")

    method, host, port, path, body = parts.groups()
    try:
        return as_text(ask_http(host or NODE, int(port), path, parse_json(body) if body else None,
                                method, timeout_s=TOOL_TIMEOUT_S))
    except HttpError as error:
        raise Failed(f"HTTP {error.status}: {as_text(error.answer)}") from error


def _processes():
    """Returns the command lines of this node's other processes by pid. It leaves out those of
    ringleader, which are copies of the first one."""
    if os.uname().nodename != NODE:
        raise Refused("processes are signalled only from inside a node")
    if os.readlink("/proc/self") != str(os.getpid()):
        raise Refused("this machine gives the node no /proc of its own")

    lines = {int(pid): (attempt(_read_any_text, f"/proc/{pid}/cmdline") or "").replace("\0", " ")
             for pid in os.listdir("/proc") if pid.isdecimal()}
    return {pid: line for pid, line in lines.items() if line != lines[1] and pid != os.getpid()}


def _signal_tool(text):
    """It spares the commands of the system's file, which have the text among their options."""
    import signal
    name, _, part = text.partition(" ")
    number = signal.Signals.__members__.get("SIG" + name.removeprefix("SIG"))
    if not number or not part:
        raise Refused("expected a signal and a part of a command line, as in KILL walreceiver")

    count = 0
    for pid, words in _processes().items():
        if part in words and "=signal " not in words:
            attempt(os.kill, pid, number)
            count += 1
    if not count:
        raise Refused(f"no process has `{part}` in its command line")
    return f"processes that got {number.name}: {count}"


def _read_any_text(path):
    with open(path, encoding="utf-8", errors="replace") as file:
        return file.read()


def _running(pids):
    """Leaves out those that are stopped, as by `pause-server`, and must stay so."""
    return [pid for pid in pids
            if "\nState:\tT" not in (attempt(_read_any_text, f"/proc/{pid}/status") or "")]


def _signal_all(pids, number):
    for pid in pids:
        attempt(os.kill, pid, number)


def _saved_disk(node):
    return f"{SHARED_DIR}/disk-of-{node}"


def _save_disk():
    """The node's processes stand still meanwhile, so that the copy is that of one instant."""
    import signal
    copy = _saved_disk(NODE)
    output("rm", "-rf", "--", f"{copy}.origin", copy)
    running = _running(_processes())
    try:
        _signal_all(running, signal.SIGSTOP)
        output("cp", "-a", "--", NODE_DIR, copy)
    finally:
        _signal_all(running, signal.SIGCONT)

    write_lines(f"{copy}.origin", [NODE_DIR])
    return f"the disk of {NODE} is saved"


def _restore_disk(source):
    """Configuration that names the source's folder is changed, or two nodes would share that."""
    from pathlib import Path
    folder, copy = Path(os.environ["NODE_DIR"]), _saved_disk(source)
    origin = attempt(read_text, f"{copy}.origin")
    if not origin:
        raise Refused(f"no `file save-disk` has been done on {source}")

    output("rm", "-rf", "--", *folder.iterdir())
    output("cp", "-a", "--", f"{copy}/.", folder)
    for path in folder.rglob("*") if source != NODE else ():
        if path.suffix in (".conf", ".cfg", ".cnf") and not path.is_symlink():
            path.write_bytes(path.read_bytes().replace(origin.strip().encode(), bytes(folder)))
    return f"{NODE} has the saved disk of {source}"


_BOOT_REQUESTS = f"{SHARED_DIR}/at-boot-{NODE}"


def _boot_requests():
    text = attempt(read_text, _BOOT_REQUESTS)
    return parse_json(text) if text else []


def _run_boot_requests():
    """A failure ends the node's start, and so the run, which would otherwise test nothing."""
    for words in _boot_requests():
        attempt(os.unlink, _BOOT_REQUESTS)
        print(f"at-boot: {_file_request(words, at_boot=True)()}", flush=True)


def _file_tool(text):
    words = split_words(text)
    if words[:1] != ["at-boot"]:
        return _file_request(words, at_boot=False)()

    _file_request(words[1:], at_boot=True)  # a malformed one is refused now
    write_lines(_BOOT_REQUESTS, [as_text([*_boot_requests(), words[1:]])])
    return f"that is done when {NODE} next starts"


def _check_requests():
    """Ends the file if a request is to come from a missing file, or is a malformed one of the tool
    `file`. One with a placeholder, or from a file, is known only when it is called."""
    for name, definition in _DEFINITIONS.items():
        tool, _, text = definition.partition(" ")
        if text.startswith("@") and not os.path.isfile(text[1:]):
            sys.exit(f"invalid option {name}: there is no file {text[1:]}")
        if tool != "file" or "{" in text or text.startswith("@"):
            continue
        try:
            words = split_words(text)
            at_boot = words[:1] == ["at-boot"]
            _file_request(words[1:] if at_boot else words, at_boot)
        except Refused as error:
            sys.exit(f"invalid option {name}: {error}")


def _file_request(words, at_boot):
    """Returns a function that does what these words say, and returns the answer."""
    if words == ["save-disk"]:
        return _save_disk
    if words[:1] != ["restore-disk"]:
        return _request_by_pattern(words)

    source = " ".join(words[1:]) or NODE
    if not at_boot or source not in NODES:
        raise Refused("expected at-boot restore-disk, which the name of a node may follow")
    return lambda: _restore_disk(source)


def _request_by_pattern(words):
    from pathlib import Path

    def show(path):
        return _read_any_text(path)

    def list_(path):
        return f"{path.relative_to(folder)} has {path.stat().st_size} bytes"

    def delete(path):
        output("rm", "-r", "--", path)
        return f"{path.relative_to(folder)} is deleted"

    def truncate(path, size):
        if not size.removeprefix("-").isdecimal():
            raise Refused(f"expected a number of bytes, not {size}")
        os.truncate(path, max(int(size) + path.stat().st_size * size.startswith("-"), 0))
        return list_(path)

    def replace(path, old, new):
        content = path.read_bytes()
        if old.encode() not in content:
            raise Refused(f"{path.name} lacks `{old}`")
        path.write_bytes(content.replace(old.encode(), new.encode()))
        return list_(path)

    def chmod(path, mode):
        path.chmod(int(mode, 8))
        return f"{path.relative_to(folder)} has the mode {mode}"

    def append(path, line):
        with path.open("a") as file:
            print(line, file=file)
        return list_(path)

    steps = {("show", 2): show, ("list", 2): list_, ("delete", 2): delete,
             ("truncate", 3): truncate, ("append", 3): append, ("replace", 4): replace,
             ("chmod", 3): chmod}
    folder = Path(os.environ["NODE_DIR"]).resolve()
    if words[:1] == ["append"] and len(words) > 3:  # the line needs no quotes
        words = [*words[:2], " ".join(words[2:])]
    step = words and steps.get((words[0], len(words)))
    if not step:
        raise Refused("expected show, list or delete PATTERN, truncate PATTERN BYTES, "
                      "append PATH LINE, replace PATTERN OLD NEW, chmod PATTERN MODE, save-disk, "
                      "or at-boot REQUEST")
    if step is chmod and not (0 < len(words[2]) <= 4 and set(words[2]) <= set("01234567")):
        raise Refused(f"expected an octal mode such as 000, not {words[2]}")

    def run():
        paths = sorted(path for path in folder.rglob("*") if path.match(words[1] or "/"))
        if step is append and not paths:
            paths = [folder / words[1]]
        paths = [path for path in paths if folder in path.resolve().parents]
        if not paths:
            raise Refused(f"no file in the folder of {NODE} matches {words[1]}")
        return "\n".join(step(path, *words[2:]) for path in paths if path.parent not in paths)

    return run


def _send(name, definition, tools, count):
    """Returns whether the request has succeeded, and its answer as lines for the log."""
    tool, _, text = definition.partition(" ")
    values = {"node": lambda: NODE, "ip": lambda: IP, "count": lambda: count,
              "dir": lambda: NODE_DIR,
              "target": lambda: TARGET, "target-ip": lambda: address_of(TARGET)}
    try:
        text = read_text(text[1:]) if text.startswith("@") else text
        if "{target" in text and not TARGET:
            raise Refused("this request needs a target")
        for word, value in values.items():
            if f"{{{word}}}" in text:
                text = text.replace(f"{{{word}}}", str(value()))
        has_succeeded, label, answer = True, name, tools[tool](text.strip()).strip() or "ok"
    except failures() as error:
        has_succeeded, label, answer = False, f"{name} fails", str(error).strip() or _reason(error)
    return has_succeeded, "".join(f"{label}: {line}\n" for line in answer.splitlines() if line)


def _begin_loop(name, run):
    """Leaves a process that calls run(), until _end_loop()."""
    runs = Mark(f"loop-{name}", "/run")
    if runs:
        raise Refused(f"{name} runs on {NODE} already")
    if pid := os.fork():
        os.setpgid(pid, pid)
        write_lines(runs.path, [pid])
        return f"{NODE} repeats {name} until {name}-off"

    _print_to_log()
    return run()


def _repeat_request(name, definition, tools):
    """An answer is logged if it differs from the last, and otherwise once a second."""
    import itertools
    os.setpgid(0, 0)  # before the further sessions are forked, which end with this group
    session = next((one for one in range(2, _LOOP_SESSIONS + 1) if os.fork() == 0), 1)

    last_lines, logged_s = "", 0
    for count in itertools.count(session, _LOOP_SESSIONS):
        _, lines = _send(name, definition, tools, count)
        if lines != last_lines or time.monotonic() > logged_s + 1:
            attempt(sys.stderr.write, lines)
            last_lines, logged_s = lines, time.monotonic()
        while _LOOP_PAUSES_S[name] is None:
            time.sleep(3600)
        time.sleep(_LOOP_PAUSES_S[name])


def _end_loop(name):
    import signal
    runs = Mark(f"loop-{name}", "/run")
    if not runs:
        raise Refused(f"no {name}-on has been called on {NODE}")
    attempt(os.killpg, int(read_text(runs.path)), signal.SIGKILL)
    runs.clear()
    return f"{NODE} no longer repeats {name}"


def _defined_verb(verb, tools):
    """Returns the function of an action that an option defines, or None."""
    tools = {"http": _http_tool, "signal": _signal_tool, "file": _file_tool, **tools}
    name, _, switch = verb.rpartition("-")

    def once():
        has_succeeded, lines = _send(verb, _DEFINITIONS[f"action.{verb}"], tools, count=1)
        sys.stdout.write(lines)
        sys.exit(not has_succeeded)

    if f"action.{verb}" in _DEFINITIONS:
        return once
    if loop := _DEFINITIONS.get(f"loop.{name}"):
        return {"on": lambda: _begin_loop(name, lambda: _repeat_request(name, loop, tools)),
                "off": lambda: _end_loop(name)}.get(switch)
    return None


# ---- an overloaded machine ----

_STARVE_PERCENT, _STARVE_MS = take_option("starve-percent", 10), take_option("starve-ms", 1000)
if not 0 < _STARVE_PERCENT < 100 or _STARVE_MS < 10:
    sys.exit("invalid option: starve-percent is from 1 to 99, and starve-ms at least 10")


def _starve_actions():
    """Returns the verbs `starve-on` and `starve-off`. In between, the node's processes run for only
    a part of each period, as under a CPU quota. The commands of the system's file are spared,
    because they are the ones that measure."""
    wanted, is_stopped = Mark("starve-wanted", "/run"), Mark("starve-stops", "/run")
    running_s = _STARVE_MS / 1000 * _STARVE_PERCENT / 100

    def victims():
        return _running(pid for pid, words in _processes().items() if sys.argv[0] not in words)

    def one_period():
        import signal
        is_stopped.set()
        pids = victims() if wanted else []
        _signal_all(pids, signal.SIGSTOP)
        wait_until(lambda: not wanted, _STARVE_MS / 1000 - running_s, every_s=0.005)
        _signal_all(pids, signal.SIGCONT)
        is_stopped.clear()

    def starve_on():
        count = len(victims())
        if count == 0:
            raise Refused(f"no process of the system runs on {NODE}")
        wanted.set()
        _repeat_in_background("starve", one_period, every_s=running_s)
        return f"processes that run {_STARVE_PERCENT} % of the time: {count}"

    def starve_off():
        if not wanted:
            raise Refused(f"no starve-on has been called on {NODE}")
        wanted.clear()
        wait_until(lambda: not is_stopped, every_s=0.005)
        return f"the processes of {NODE} run all the time"

    return starve_on, starve_off


# ---- the file as a whole ----

def main(*verbs, proxy=None, tools=None):
    """Calls the function that the first argument names; after_start() is the verb `after-start`.
    What it returns is printed. After a failure the file exits with 1, and says why in one line.
    With a Proxy, nodes of that kind run it, and the `start` of all others must call begin_as().
    `tools` is a dict of the file's own tools by name; http, signal and file are always there.
    So are the verbs `starve-on`, `starve-off` and `check-options`. For the last, take_option() has
    done its checks by now, and a function of that name can add more. It also runs before `start`."""
    global _proxy
    _proxy = proxy
    by_name = {verb.__name__.replace("_", "-"): verb for verb in (*_starve_actions(), *verbs)}
    by_name.setdefault("check-options", lambda: None)
    word = "".join(sys.argv[1:2])
    defined = _defined_verb(word, tools or {})
    if not defined and word not in by_name:
        sys.exit(f"the first argument must be one of: {' '.join(by_name)}")

    try:
        if word in ("start", "check-options"):
            _check_requests()
        if word == "start":
            by_name["check-options"]()
            _run_boot_requests()
        if proxy and not defined and word != "check-options":
            proxy.step_in(word)
        result = (defined or by_name[word])()
    except failures() as error:
        sys.exit(_reason(error))
    if result is not None:
        print(result)


def run_built_in(name, **variables):
    """Runs the file of a built-in system in place of this one, with these global variables set."""
    from importlib.machinery import SourceFileLoader
    for folder in sys.path:
        if os.path.exists(path := os.path.join(folder, f"{name}-system.py")):
            code = SourceFileLoader(name, path).get_code(name)  # compiled already, as a rule
            return exec(code, {"__name__": "__main__", **variables})
    sys.exit(f"there is no built-in system {name}, or this file was not called by ringleader")
