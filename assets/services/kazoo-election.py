# The Election of kazoo, with the listener that its manual recommends: the service waits while the
# connection is suspended, and ends when the session is lost.
#
#     sudo apt install zookeeper python3-kazoo
#     ringleader survey --store zookeeper --lease 5s --works 'processing batch' -- python3 kazoo-election.py
import itertools
import os
import time

from kazoo.client import KazooClient, KazooState

client = KazooClient(os.getenv("ZOOKEEPER_HOSTS", "localhost:2181"), timeout=5)


def on_change(state):
    print("the connection is", state, flush=True)
    if state == KazooState.LOST:
        os._exit(1)  # sys.exit() would end only kazoo's thread


def lead():
    for batch in itertools.count(1):
        while client.state != KazooState.CONNECTED:
            time.sleep(0.1)
        print("processing batch", batch)
        time.sleep(0.1)


client.add_listener(on_change)
client.start()
client.Election("/job").run(lead)
