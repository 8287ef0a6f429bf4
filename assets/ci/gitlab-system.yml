# ringleader partitions the leader of a real system at every push. Copy this job into .gitlab-ci.yml,
# fill in REPOSITORY, and change the lines marked "yours". GitLab's hosted Linux runners are
# privileged; a Docker runner of your own needs `privileged = true` in its config.toml.
failover:
  image: debian:stable
  timeout: 30 minutes
  variables:
    RINGLEADER_FROM: REPOSITORY # where ringleader is cloned from
    RINGLEADER_AT: main # preferably a tag or a commit
  before_script:
    - apt-get update
    - apt-get install -y --no-install-recommends ca-certificates git python3 etcd-server python3-etcd3 python3-yaml # yours
    - git clone "$RINGLEADER_FROM" .ringleader
    - (cd .ringleader && git checkout "$RINGLEADER_AT" && .ci/deps install && make install)
  script:
    - ringleader run leader-in-minority --format junit
      --report failover.html --report failover.md
      -- etcd > failover.xml # yours
  artifacts:
    when: always
    paths:
      - ringleader-failure-*
      - failover.html
      - failover.md
    reports:
      junit: failover.xml
