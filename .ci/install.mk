# Installing and packaging; the Makefile includes this.

PREFIX ?= /usr/local

# Install paths of the man page and the completions (`ringleader list`).  Debian's zsh has a separate directory for
# packages; fish searches /usr/local only if XDG_DATA_DIRS includes it.
SHARE = $(PREFIX)/share
ZSH_DIR = $(if $(and $(filter /usr,$(PREFIX)),$(wildcard /etc/debian_version)),vendor-completions,site-functions)
FISH_DIR = $(if $(filter /usr/local,$(PREFIX)),/etc/fish/completions,$(SHARE)/fish/vendor_completions.d)
GENERATED = man='$(SHARE)/man/man1/ringleader.1' \
    completion-bash='$(SHARE)/bash-completion/completions/ringleader' \
    completion-fish='$(FISH_DIR)/ringleader.fish' \
    completion-zsh='$(SHARE)/zsh/$(ZSH_DIR)/_ringleader'

# Examples and documentation, installed under the directory names they have in assets and src.
SHARED = $(filter-out %/menu.txt,$(wildcard assets/scenarios/*.ring assets/scenarios/systems/*.ring \
    assets/nodes/* assets/adapters/consul.py assets/libraries/* assets/services/* assets/applications/* assets/tests/*.* assets/manual/*.md \
    assets/ci/*.yml $(PYTHON_FILES) src/adapters/pyproject.toml src/adapters/ringleader/py.typed \
    src/adapters/logs/*.logs))
shared_dir = $(SHARE)/ringleader/$(patsubst assets/%,%,$(1:src/%=%))

.PHONY: install
install: all ## into PREFIX=/usr/local (and DESTDIR)
	install -d '$(DESTDIR)$(PREFIX)/bin'
	install -m 755 $(PROGRAM) '$(DESTDIR)$(PREFIX)/bin/ringleader'
	@for f in $(GENERATED); do \
	    what=$${f%%=*} to='$(DESTDIR)'"$${f#*=}"; \
	    if [ $$what = man ]; then .ci/man.sh $(PROGRAM); else $(PROGRAM) list $$what; fi > '$(BUILD)/'$$what && \
	    install -d "$${to%/*}" && \
	    install -m 644 '$(BUILD)/'$$what "$$to" || exit 1; done
	@$(foreach d,$(sort $(dir $(SHARED))),to='$(DESTDIR)$(call shared_dir,$d)' && \
	    install -d "$$to" && install -m 644 $(filter $(wildcard $d*),$(SHARED)) "$$to" &&) :
	@case '$(PREFIX)' in "$$HOME"/*) ! command -v zsh > /dev/null || \
	    echo "zsh completes ringleader with this in ~/.zshrc, before compinit: fpath+=('$(SHARE)/zsh/$(ZSH_DIR)')" ;; \
	esac

.PHONY: uninstall
uninstall: ## remove the installed files
	rm -f '$(DESTDIR)$(PREFIX)/bin/ringleader'
	@for f in $(GENERATED); do rm -f '$(DESTDIR)'"$${f#*=}" || exit 1; done
	rm -rf '$(DESTDIR)$(SHARE)/ringleader'

.PHONY: deb
deb: ## a Debian package, in build/deb
	@.ci/deps deb && .ci/deb.sh '$(VERSION)' '$(COMMIT)'
