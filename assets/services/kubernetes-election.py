# The leaderelection package of the Python client for Kubernetes. It calls lead() in a thread, which
# it never stops, so the service ends when the election does.
#
#     micromamba create -y -p ~/.local/share/ringleader/kubernetes -c conda-forge kubernetes-server etcd python-kubernetes
#     sudo apt install python3-kubernetes
#     ringleader survey --store kubernetes --lease 5s --works 'processing batch' -- /usr/bin/python3 kubernetes-election.py
import itertools
import os
import time
import traceback
import uuid

from kubernetes import config
from kubernetes.leaderelection.electionconfig import Config
from kubernetes.leaderelection.leaderelection import LeaderElection
from kubernetes.leaderelection.resourcelock.configmaplock import ConfigMapLock


def lead():
    for batch in itertools.count(1):
        print("processing batch", batch)
        time.sleep(0.1)


config.load_kube_config()  # the file that KUBECONFIG names
lock = ConfigMapLock("job", "default", uuid.uuid4())
try:
    LeaderElection(Config(lock, lease_duration=5, renew_deadline=3, retry_period=1,
                          onstarted_leading=lead, onstopped_leading=None)).run()
except Exception:
    traceback.print_exc()
os._exit(1)  # sys.exit() would wait for that thread
