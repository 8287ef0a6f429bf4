"""Parses Pacemaker's configuration (the CIB) and adapts it to the test nodes."""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from xml.etree import ElementTree
from xml.etree.ElementTree import Element, SubElement

from ringleader.assignment import FileKind
from ringleader.config import ConfigFile, Reason, Rules, find_secrets
from ringleader.errors import time_limit
from ringleader.node import USE_SHORT_TIMEOUTS
from ringleader.settings import pick, seconds
from ringleader.user_files import check_depth, line_at
from ringleader.virtual_ip import INTERFACE, PREFIX_BITS, virtual_address

SCHEMAS = Path("/usr/share/pacemaker")
FENCE_AGENT = "fence_ringleader"
PATTERN_TIMEOUT_S = 2
ADDRESS_AGENTS = ("IPaddr", "IPaddr2", "IPv6addr", "aws-vpc-move-ip", "aliyun-vpc-move-ip")
SERVICE_PROVIDER = "ringleader"  # its Dummy and Stateful also start and monitor our service
# The monitors of these agents would not notice that a server process has died.
SUPPORT_AGENTS = re.compile(
    r"drbd|Filesystem|LVM.*|lvmlockd|clvm|controld|ZFS|Raid1|mdraid|iscsi|crypt|symlink|IP.*|Route"
    r"|SendArp|iface-.*|ethmonitor|portblock|(aws|azure|gcp).*|MailTo|ClusterMon|Health.*|SysInfo"
)
TARGET_PARAMETERS = ("pcmk_host_list", "pcmk_host_map", "hostlist", "hostname", "plug", "port")
PING_PARAMETERS = ("name", "dampen", "multiplier", "attempts", "timeout", "failure_score")
FENCE_PARAMETERS = re.compile(r"delay|pcmk_(delay_.*|.*_timeout|.*_retries|.*_limit|reboot_action)")

PROPERTY_RULES = Rules(
    replaced={Reason.PROCESS: "load-threshold"},
    dropped={Reason.BEHAVIOUR: "stonith-watchdog-timeout have-watchdog"},
)

_MONITOR_S = 3 if USE_SHORT_TIMEOUTS else 10
DEFAULT_FILE = f"""
<configuration>
  <crm_config>
    <cluster_property_set id="cib-bootstrap-options">
      <nvpair id="fencing" name="stonith-enabled" value="false"/>
    </cluster_property_set>
  </crm_config>
  <resources>
    <group id="group">
      <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
        <operations><op id="monitor" name="monitor" interval="10s" timeout="20s"/></operations>
      </primitive>
      <primitive id="service" class="systemd" type="service">
        <operations>
          <op id="service-monitor" name="monitor" interval="{_MONITOR_S}s" timeout="20s"/>
        </operations>
      </primitive>
    </group>
  </resources>
</configuration>
"""

CIB_XML = FileKind(
    "cib.xml",
    matches=lambda file: re.match(r"(?s)\s*(?=<).*?<(cib|crm_config|primitive)\b", file.text),
    source="cibadmin -Q",
)


def is_true(value: str) -> bool:
    return value.lower() in ("true", "yes", "y", "on", "1")


def pairs(element: Element, path: str) -> dict[str, str]:
    """Returns the name-value pairs in the sets at `path`."""
    found = element.iterfind(f"{path}/nvpair")
    return {pair.get("name", ""): pair.get("value", "") for pair in found}


def _add_pairs(parent: Element, values: Mapping[str, object]) -> None:
    for name, value in values.items():
        SubElement(parent, "nvpair", id=f"{parent.get('id')}-{name}", name=name, value=str(value))


def _set_parameters(resource: Element, values: Mapping[str, object]) -> None:
    resource[:] = [child for child in resource if child.tag != "instance_attributes"]
    name = f"{resource.get('id')}-ringleader"
    _add_pairs(SubElement(resource, "instance_attributes", id=name), values)


def _schema(file: ConfigFile, original: str) -> str:
    """Returns the file's schema, or the newest installed schema if it names none."""
    known = [path.stem for path in SCHEMAS.glob("pacemaker-[0-9]*.rng")]
    if original in (*known, "none") or not known:
        return original

    newest = max(known, key=lambda name: [int(part) for part in re.findall(r"\d+", name)])
    if original:
        raise file.error(f"the schema in validate-with is not installed; the newest is {newest}")
    return newest


def _parse(file: ConfigFile) -> Element:
    if (position := file.text.find("<!ENTITY")) >= 0:
        raise file.error("a CIB must not define XML entities", line_at(file.text, position))
    if (position := file.text.find("<!ATTLIST")) >= 0:  # each element would get a copy
        raise file.error("a CIB must not define default attributes", line_at(file.text, position))

    text = file.text.lstrip()
    try:
        root = ElementTree.fromstring(text)
    except ElementTree.ParseError as error:
        line = line_at(file.text, len(file.text) - len(text)) + error.position[0] - 1
        raise file.error(f"invalid XML: {str(error).rpartition(': line')[0]}", line) from None

    level, depth = [root], 1
    while level:
        check_depth(file.name, depth)
        level, depth = [child for element in level for child in element], depth + 1
    return root


class Cib:
    """A CIB without its status section. Call adapt() before text()."""

    def __init__(self, file: ConfigFile) -> None:
        root = _parse(file)
        configuration = next(root.iter("configuration"), None)
        if configuration is None or configuration.find("resources") is None:
            raise file.error("this is not a complete CIB; export one with `cibadmin -Q > cib.xml`")

        self._file = file
        self._schema = _schema(file, root.get("validate-with", ""))
        self._root = configuration
        self._parents = {child: parent for parent in configuration.iter() for child in parent}
        self._node_attributes = set(pairs(configuration, "nodes/node/instance_attributes"))
        self._node_names: Mapping[str, str] = {}
        self._templates = {item.get("id", ""): item for item in configuration.iter("template")}
        self.addresses: list[str] = []  # IDs of the address resources; the first is measured
        self.watchdog_s = seconds(self.properties().get("stonith-watchdog-timeout"))

        for pair in configuration.iter("nvpair"):
            file.secrets += find_secrets(pair.get("name", ""), pair.get("value"))
        for path in ".//bundle", ".//primitive[@type='remote']", ".//nvpair[@name='remote-node']":
            if configuration.find(path) is not None:
                raise file.error("bundles, remote nodes and guest nodes cannot run here")

    def _section(self, tag: str) -> Element:
        section = self._root.find(tag)
        return SubElement(self._root, tag) if section is None else section

    def _remove(self, element: Element) -> None:
        self._parents[element].remove(element)

    def properties(self) -> dict[str, str]:
        return pairs(self._root, "crm_config/cluster_property_set")

    def set_properties(self, values: Mapping[str, str]) -> None:
        section = self._section("crm_config")
        for group in section:
            group[:] = [pair for pair in group if pair.get("name") not in values]
        _add_pairs(SubElement(section, "cluster_property_set", id="ringleader"), values)

    def nodes(self) -> dict[str, str]:
        """Returns the original node IDs by name. Falls back to the names in constraints."""
        named = {item.attrib["node"]: "" for item in self._root.iterfind("constraints/*[@node]")}
        listed = {node.get("uname", ""): node.get("id", "") for node in self._section("nodes")}
        return listed or named

    def fence_delay_s(self) -> float:
        delays = ("delay", "pcmk_delay_base", "pcmk_delay_max", "priority-fencing-delay")
        found = (pair for pair in self._root.iter("nvpair") if pair.get("name") in delays)
        return max((seconds(pair.get("value")) for pair in found), default=0)

    def service_monitor_s(self) -> float:
        """Returns the longest monitor interval of our service, or 0. Call adapt() first."""
        return max(
            (
                seconds(monitor.get("interval"))
                for resource in self._root.iter("primitive")
                if self._definition(resource).get("provider") == SERVICE_PROVIDER
                for owner in (resource, self._definition(resource))
                for monitor in owner.iterfind("operations/op[@name='monitor']")
            ),
            default=0,
        )

    def has_migration_threshold(self) -> bool:
        return "migration-threshold" in pairs(self._root, ".//meta_attributes")

    def text(self) -> str:
        cib = Element(
            "cib", {"validate-with": self._schema}, admin_epoch="0", epoch="1", num_updates="0"
        )
        cib.extend([self._root, Element("status")])
        return ElementTree.tostring(cib, "unicode")

    def adapt(self, node_names: Mapping[str, str], ids: Mapping[str, str]) -> None:
        """Adapts the CIB. `node_names` maps original to test nodes, and `ids` test nodes to
        Corosync IDs."""
        self._node_names = node_names
        self._adapt_nodes(ids)
        for resource in list(self._section("resources").iter("primitive")):
            self._adapt_resource(resource)
        if not self.addresses:
            raise self._file.error("it starts no single address (IPaddr2), so no node would lead")
        self._adapt_constraints()

        for pair in self._root.findall("crm_config/*/nvpair"):
            is_off = pair.get("value") in ("false", "0")
            if not is_off and not self._file.accepts(pair.get("name", ""), None, PROPERTY_RULES):
                self._remove(pair)
            else:
                self._file.record(pair.get("name", ""), pair.get("value"))
        for alert in () if self._file.runs_commands else self._root.findall("alerts/alert"):
            self._file.mark_dropped(f"alert {alert.get('id')}", Reason.COMMAND)
            self._remove(alert)

    # ---- nodes and constraints ----

    def _adapt_target_patterns(self) -> None:
        for level in self._root.iterfind("fencing-topology/*[@target-pattern]"):
            pattern = re.compile(level.attrib["target-pattern"])
            targets = (node for name, node in self._node_names.items() if pattern.search(name))
            level.set("target-pattern", f"^({'|'.join(targets)})$")

    def _adapt_nodes(self, ids: Mapping[str, str]) -> None:
        for name in self.nodes():
            self._file.mark_replaced(f"node {name}", Reason.PEERS)
        try:
            with time_limit(PATTERN_TIMEOUT_S):
                self._adapt_target_patterns()
        except TimeoutError:
            problem = f"its target-patterns take more than {PATTERN_TIMEOUT_S} s to match"
            raise self._file.error(problem) from None
        except (re.error, OverflowError, RecursionError):
            raise self._file.error("a target-pattern is not a valid regular expression") from None

        for path, key in (
            ("nodes/node", "uname"),
            ("constraints/rsc_location", "node"),
            ("fencing-topology/*", "target"),
            (".//expression[@attribute='#uname']", "value"),
        ):
            for element in self._root.iterfind(f"{path}[@{key}]"):
                element.set(key, self._node_names.get(element.attrib[key], element.attrib[key]))

        # Remove nodes beyond -n, which would be fenced.
        nodes = self._section("nodes")
        nodes[:] = [node for node in nodes if node.get("uname") in self._node_names.values()]
        for node in nodes:
            node.set("id", ids[node.attrib["uname"]])

    def _adapt_constraints(self) -> None:
        """Drops constraints that depend on the user's agents or on other sites."""
        for constraint in list(self._section("constraints")):
            names = {item.get("attribute", "#") for item in constraint.iter("expression")}
            if constraint.tag == "rsc_ticket":
                reason = Reason.BEHAVIOUR
            elif any(not name.startswith("#") for name in names - self._node_attributes):
                reason = Reason.COMMAND
            else:
                continue
            self._file.mark_dropped(f"constraint {constraint.get('id')}", reason)
            self._remove(constraint)

    # ---- resources ----

    def _inherited(self, resource: Element) -> dict[str, str]:
        """Returns a resource's meta attributes, including inherited ones. A clone adds `cloned`."""
        meta: dict[str, str] = {}
        while resource.tag != "resources":
            meta = pairs(resource, "meta_attributes") | meta
            if resource.tag in ("clone", "master"):
                meta = {"cloned": "true", "promotable": str(resource.tag == "master")} | meta
            resource = self._parents[resource]
        return meta

    def _definition(self, resource: Element) -> Element:
        """Returns the element that names the resource's agent: its template, or itself."""
        return self._templates.get(resource.get("template", "-"), resource)

    def _adapt_resource(self, resource: Element) -> None:
        definition, meta = self._definition(resource), self._inherited(resource)
        name, agent = resource.get("id", ""), definition.get("type", "")
        original = pairs(definition, "instance_attributes") | pairs(resource, "instance_attributes")
        runs_once = "cloned" not in meta and meta.get("target-role", "").lower() != "stopped"

        replacement: Mapping[str, object]
        if definition.get("class") == "stonith":
            kind, replacement = f"stonith::{FENCE_AGENT}", self._fence_parameters(original)
            self._file.mark_replaced(f"fence device {name}", Reason.COMMAND)
        elif agent in ADDRESS_AGENTS and (runs_once or definition is not resource):
            kind, ip = "ocf:heartbeat:IPaddr2", virtual_address(len(self.addresses))
            replacement = {
                key: original[key] for key in original if re.match("arp_(count|interval|bg)", key)
            }
            replacement = {**replacement, "ip": ip, "cidr_netmask": PREFIX_BITS, "nic": INTERFACE}
            self.addresses.append(name)
            self._file.mark_replaced(f"resource {name}", Reason.ADDRESS)
        elif agent in ("ping", "pingd"):
            kind = "ocf:pacemaker:ping"
            hosts = re.sub(r"\S+", "external", original.get("host_list", ""))
            replacement = pick(original, PING_PARAMETERS) | {"host_list": hosts}
            self._node_attributes.add(original.get("name", "pingd"))
            self._file.mark_replaced(f"resource {name}", Reason.ADDRESS)
        else:
            has_roles = is_true(meta.get("promotable", "")) or agent == "Stateful"
            provider = "pacemaker" if SUPPORT_AGENTS.fullmatch(agent) else SERVICE_PROVIDER
            kind, replacement = f"ocf:{provider}:{'Stateful' if has_roles else 'Dummy'}", {}
            self._file.mark_replaced(f"resource {name}", Reason.COMMAND)

        parts = zip(("class", "provider", "type"), kind.split(":"), strict=True)
        definition.attrib.update((key, value) for key, value in parts if value)
        _set_parameters(resource, replacement)

    def _fence_parameters(self, original: Mapping[str, str]) -> dict[str, str]:
        """Adapts a fence device's parameters. A device that names no node can fence any node."""
        kept = {
            name: re.sub(
                r"(?<![\w.-])[\w.-]+(?=:)",
                lambda node: self._node_names.get(node[0], node[0]),
                value,
            )
            for name, value in original.items()
            if FENCE_PARAMETERS.fullmatch(name)
        }
        for parameter in TARGET_PARAMETERS:
            words = re.split(r"[\s,;:=]", original.get(parameter, "").lower())
            targets = [node for name, node in self._node_names.items() if name.lower() in words]
            if targets or (parameter.startswith("pcmk_") and any(words) and self._node_names):
                return kept | {"pcmk_host_list": " ".join(targets) or "none"}
        return kept | {"pcmk_host_check": "none"}

    def has_fence_devices(self) -> bool:
        return self._root.find("resources//*[@class='stonith']") is not None

    def add_fence_devices(self, nodes: Sequence[str]) -> None:
        """Adds one device per node, as with IPMI. SBD's timeout, if any, becomes the delay."""
        self._file.mark_replaced("fence devices", Reason.COMMAND)
        for node in nodes:
            agent = {"id": f"fence-{node}", "class": "stonith", "type": FENCE_AGENT}
            device = SubElement(self._section("resources"), "primitive", agent)
            _set_parameters(device, {"pcmk_host_list": node, "delay": self.watchdog_s})
