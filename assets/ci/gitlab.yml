# ringleader tests your program at every push. Copy this job into .gitlab-ci.yml, fill in
# REPOSITORY, and change the lines marked "yours".
elections:
  image: debian:stable
  timeout: 30 minutes
  variables:
    RINGLEADER_FROM: REPOSITORY # where ringleader is cloned from
    RINGLEADER_AT: main # preferably a tag or a commit, to pin the version
  before_script:
    - apt-get update
    - apt-get install -y --no-install-recommends ca-certificates gcc git libc6-dev make # yours
    - make node # yours
    - git clone "$RINGLEADER_FROM" .ringleader
    - (cd .ringleader && git checkout "$RINGLEADER_AT" && .ci/deps install && make install)
  script:
    - mkdir -p report
    - ringleader run ./*.ring --engine sim --seed 1 --format junit
      --report report/scenarios.html --report report/scenarios.md
      -- ./node > report/scenarios.xml # yours
    - ringleader test --only random --seeds 1..100 --nodes 3 --format junit --keep report
      --report report/random-faults.html --report report/random-faults.md
      -- ./node > report/random-faults.xml # yours
  artifacts:
    when: always
    paths:
      - report
      - ringleader-failure-*
    reports:
      junit: report/*.xml
