/* The parts of JUnit's XML that the reports of `run`, `verify` and `sweep` share. */
#pragma once

#include <stdio.h>

/* A format; its argument is the number of cases. */
#define JUNIT_HEAD                                                                                 \
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"ringleader\" tests=\"%d\">\n"
/* The beginning of a case, up to its name. */
#define JUNIT_CASE "  <testcase classname=\"ringleader\" name=\""

/* Prints the markup as it is, and then the text escaped. */
void junit_print(FILE *out, const char *markup, const char *text);
