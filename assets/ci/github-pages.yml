# Builds ringleader.html and publishes it on GitHub Pages. Copy this file to
# .github/workflows/pages.yml, fill in REPOSITORY, and choose "GitHub Actions" as the source in the
# repository's settings, under Pages.
name: pages
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
  pages: write
  id-token: write
concurrency: pages
env:
  RINGLEADER_FROM: REPOSITORY # where ringleader is cloned from
  RINGLEADER_AT: main # preferably a tag or a commit, to pin the version

jobs:
  pages:
    runs-on: ubuntu-26.04
    timeout-minutes: 15
    environment:
      name: github-pages
      url: ${{ steps.publish.outputs.page_url }}
    steps:
      - name: Build the page
        run: |
          git clone "$RINGLEADER_FROM" .ringleader
          git -C .ringleader checkout "$RINGLEADER_AT"
          make -C .ringleader web SOURCE="$RINGLEADER_FROM"
          mkdir -p public
          cp .ringleader/build/web/ringleader.html public/ringleader.html
          cp public/ringleader.html public/index.html
      - uses: actions/upload-pages-artifact@v4
        with:
          path: public
      - id: publish
        uses: actions/deploy-pages@v4
