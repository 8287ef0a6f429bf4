# ringleader surveys a real system at every push, and fails if it does worse than failover.expected
# allows. Copy this job into .gitlab-ci.yml, fill in REPOSITORY, and change the lines marked "yours".
# Then create the file of expected failures, review it, and commit it:
#
#     ringleader survey --expected failover.expected --update --repeat 3 -- etcd
#
# GitLab's hosted Linux runners are privileged; a Docker runner of your own needs
# `privileged = true` in its config.toml.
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
    - ringleader survey --expected failover.expected --format junit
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
