# Detects missing dependencies; .ci/deps installs them.  The Makefile defines its own rules only if MISSING is
# empty.

BUILDING := $(filter-out deb debian web web-page deps help clean format format-check uninstall,$(or $(MAKECMDGOALS),all))
TESTING := $(filter-out all dashboard run install bench pictures,$(BUILDING))
NEEDS_FULL := $(filter-out $(DASHBOARD_GOALS),$(BUILDING))
DEPS_LEVEL := $(if $(TESTING),test,$(if $(filter install,$(BUILDING)),install,$(if $(NEEDS_FULL),build,dashboard)))
missing_command = $(if $(shell command -v $(1) 2>/dev/null),,$(1))
missing_library = $(if $(shell $(PKG_CONFIG) --exists $(1) 2>/dev/null && echo yes),,$(1))
missing_module = $(if $(shell /usr/bin/python3 -c 'import importlib.util as u; exit(not u.find_spec("$(1)"))' 2>/dev/null && echo yes),,python3-$(1))
MISSING :=
ifneq ($(BUILDING),)
MISSING_COMPILER := $(shell .ci/compiler --check $(CC) || echo compiler)
# Installing cannot help if the user has chosen the compiler.
ifneq ($(and $(MISSING_COMPILER),$(filter-out file,$(origin CC))),)
$(error CC=$(CC) is not GCC 16 or Clang 22, or newer; without CC, make finds or installs one)
endif
MISSING := $(or $(strip $(MISSING_COMPILER) $(call missing_command,$(PKG_CONFIG))), \
    $(foreach p,$(if $(NEEDS_FULL),$(PACKAGES) $(HEADER_PACKAGES),$(DASHBOARD_PACKAGES)) $(if $(TESTING),cmocka),$(call missing_library,$(p))))
MISSING += $(if $(filter install,$(BUILDING)),$(call missing_command,lowdown))
MISSING += $(if $(TESTING),$(call missing_command,prove) $(call missing_command,python3))
MISSING += $(if $(filter test,$(BUILDING)),$(call missing_command,tmux))
MISSING += $(if $(call missing_command,apt-get),,$(if $(filter test,$(BUILDING)),$(call missing_command,redis-server) $(call missing_command,etcd) \
    $(call missing_module,redis) $(call missing_module,etcd3) $(call missing_module,yaml) \
    $(call missing_module,psycopg2) $(call missing_module,pytest)))
MISSING := $(strip $(MISSING))
endif

ifneq ($(MISSING),)
# These goals install their dependencies once and restart make, so that pkg-config runs again.  Other goals only
# print the install command.
ifeq ($(filter-out all dashboard run test install,$(BUILDING))$(RINGLEADER_DEPS_TRIED),)
$(BUILDING):
	@.ci/deps $(DEPS_LEVEL)
	@$(MAKE) --no-print-directory RINGLEADER_DEPS_TRIED=1 $@
else
$(BUILDING):
	@.ci/deps --dry-run $(DEPS_LEVEL) && echo "ringleader needs $(MISSING)" >&2; exit 1
endif
.PHONY: $(BUILDING)
endif

.PHONY: deps
deps: ## install what building and testing need (apt, dnf, pacman, apk, brew)
	@.ci/deps test
