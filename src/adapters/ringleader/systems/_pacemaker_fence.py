"""A fence agent that replaces the user's agents. Reads NAME=VALUE lines from Pacemaker."""

import sys
import time

from ringleader.node import fence
from ringleader.settings import seconds

METADATA = """<resource-agent name="fence_ringleader">
  <parameters><parameter name="port"/><parameter name="delay"/></parameters>
  <actions>
    <action name="on"/><action name="off"/><action name="reboot"/>
    <action name="monitor"/><action name="metadata"/>
  </actions>
</resource-agent>"""


def main() -> None:
    arguments = dict(line.strip().partition("=")[::2] for line in sys.stdin)
    action = arguments["action"]
    if action == "metadata":
        print(METADATA)
    elif action != "monitor":
        if action != "on":
            time.sleep(seconds(arguments.get("delay")))
        fence(action, arguments["nodename"])


if __name__ == "__main__":
    main()
