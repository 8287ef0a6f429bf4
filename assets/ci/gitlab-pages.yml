# Builds ringleader.html and publishes it on GitLab Pages. Copy this job into .gitlab-ci.yml, and
# fill in REPOSITORY.
pages:
  image: debian:12
  timeout: 15 minutes
  variables:
    RINGLEADER_FROM: REPOSITORY # where ringleader is cloned from
    RINGLEADER_AT: main # preferably a tag or a commit, to pin the version
  before_script:
    - apt-get update
    - apt-get install -y --no-install-recommends ca-certificates git make
  script:
    - git clone "$RINGLEADER_FROM" .ringleader
    - git -C .ringleader checkout "$RINGLEADER_AT"
    - make -C .ringleader web SOURCE="$RINGLEADER_FROM"
    - mkdir -p public
    - cp .ringleader/build/web/ringleader.html public/ringleader.html
    - cp public/ringleader.html public/index.html
  artifacts:
    paths:
      - public
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
