/* app/commands.h - one entry per subcommand; each returns the exit code. */
#ifndef APP_COMMANDS_H
#define APP_COMMANDS_H

#include "app/manual.h"
#include "app/options.h"
#include "app/report.h"
#include "app/session.h"

int run_main(const struct options *options);
/* Plays one scenario as `run` would, and prints nothing but errors.  Returns the exit code. */
int run_silently(const struct options *options, const struct scenario *scenario, const char *source,
                 struct outcome *out);
int run_demo(const struct options *options); /* the built-in demo, headless */
/* The story that log files tell. */
int outage_main(const struct options *options);
int verify_main(const struct options *options);
int replay_headless(const struct options *options);
int sweep_main(const struct options *line);
int check_main(const struct options *line);
int compare_main(const struct options *options);
int grade_main(const struct options *line);
int survey_main(const struct options *options);
/* The exit code is the command's. */
int exec_main(const struct options *options);
/* Why an event happened, or how the nodes stood at a time (default: the end) and why. */
int why_main(const struct options *options);
/* The trace for other programs that draw: app/export.h. */
int export_main(const struct options *options);
/* Writes a program for nodes that runs, and is to be gone on with. */
int new_main(const struct options *options);
int list_main(const struct options *options, const struct manual_of_dashboard *dashboard);
/* A page of the manual, or what a command takes. */
int help_main(const struct options *options, const struct manual_of_dashboard *dashboard);

#endif
