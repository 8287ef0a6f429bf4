# What is missing on this machine.  The Makefile includes this, and has its own rules only if
# MISSING is empty.  .ci/deps does the installing.

BUILDING := $(filter-out deb web web-page deps help clean format format-check uninstall,$(or $(MAKECMDGOALS),all))
TESTING := $(filter-out all run lib install bench pictures,$(BUILDING))
DEPS_LEVEL := $(if $(TESTING),test,$(if $(filter install,$(BUILDING)),install,build))
absent = $(if $(shell command -v $(1) 2>/dev/null),,$(1))
lacking = $(if $(shell $(PKG_CONFIG) --exists $(1) 2>/dev/null && echo yes),,$(1))
MISSING :=
ifneq ($(BUILDING),)
MISSING := $(or $(strip $(call absent,$(firstword $(CC))) $(call absent,$(PKG_CONFIG))), \
    $(foreach p,$(PACKAGES) $(if $(TESTING),cmocka),$(call lacking,$(p))))
MISSING += $(if $(filter install,$(BUILDING)),$(call absent,lowdown))
MISSING += $(if $(TESTING),$(call absent,prove) $(call absent,python3))
MISSING += $(if $(filter test tty,$(BUILDING)),$(call absent,tmux))
MISSING += $(if $(call absent,apt-get),,$(if $(filter test,$(BUILDING)),$(call absent,redis-server) $(call absent,etcd)))
MISSING := $(strip $(MISSING))
endif

ifneq ($(MISSING),)
# `make run`, `make test` and `make install` fetch what they need once, then start afresh so that
# pkg-config is asked again; every other target only says what to type.
ifeq ($(filter-out run test install,$(BUILDING))$(RINGLEADER_DEPS_TRIED),)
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
