# What is missing on this machine.  The Makefile includes this, and has its own rules only if
# MISSING is empty.  .ci/deps does the installing.

BUILDING := $(filter-out deb debian web web-page deps help clean format format-check uninstall,$(or $(MAKECMDGOALS),all))
TESTING := $(filter-out all dashboard run install bench pictures,$(BUILDING))
NEEDS_FULL := $(filter-out $(SHORT_GOALS),$(BUILDING))
DEPS_LEVEL := $(if $(TESTING),test,$(if $(filter install,$(BUILDING)),install,$(if $(NEEDS_FULL),build,dashboard)))
absent = $(if $(shell command -v $(1) 2>/dev/null),,$(1))
lacking = $(if $(shell $(PKG_CONFIG) --exists $(1) 2>/dev/null && echo yes),,$(1))
unimportable = $(if $(shell /usr/bin/python3 -c 'import importlib.util as u; exit(not u.find_spec("$(1)"))' 2>/dev/null && echo yes),,python3-$(1))
MISSING :=
ifneq ($(BUILDING),)
MISSING := $(or $(strip $(call absent,$(firstword $(CC))) $(call absent,$(PKG_CONFIG))), \
    $(foreach p,$(if $(NEEDS_FULL),$(PACKAGES) libxxhash,$(SHORT_PACKAGES)) $(if $(TESTING),cmocka),$(call lacking,$(p))))
MISSING += $(if $(filter install,$(BUILDING)),$(call absent,lowdown))
MISSING += $(if $(TESTING),$(call absent,prove) $(call absent,python3))
MISSING += $(if $(filter test,$(BUILDING)),$(call absent,tmux))
MISSING += $(if $(call absent,apt-get),,$(if $(filter test,$(BUILDING)),$(call absent,redis-server) $(call absent,etcd) \
    $(call unimportable,redis) $(call unimportable,etcd3) $(call unimportable,yaml) $(call unimportable,xdist)))
MISSING := $(strip $(MISSING))
endif

ifneq ($(MISSING),)
# These goals fetch what they need once, then start afresh so that pkg-config is asked again; every
# other one only says what to type.
ifeq ($(filter-out all dashboard run test install,$(BUILDING))$(RINGLEADER_DEPS_TRIED),)
$(BUILDING):
	@.ci/deps $(DEPS_LEVEL)
	@$(MAKE) --no-print-directory RINGLEADER_DEPS_TRIED=1 $@
else
$(BUILDING):
	@.ci/deps --say $(DEPS_LEVEL) && echo "ringleader needs $(MISSING)" >&2; exit 1
endif
.PHONY: $(BUILDING)
endif

.PHONY: deps
deps: ## install what building and testing need (apt, dnf, pacman, apk, brew)
	@.ci/deps test
