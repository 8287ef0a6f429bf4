/* Classifies and compares node names.  A node may have one name of each kind. */
#pragma once

#include "logs/read/slice.h"

enum name_kind { NAME_NUMBER, NAME_ID, NAME_LOOPBACK, NAME_ADDRESS, NAME_HOST };

enum name_kind name_kind_of(const char *name);

/* Returns the host part: "b" for user@b, "10.0.0.2" for http://10.0.0.2:2380, "" for a bare
 * port. */
struct slice name_host(const char *name);

/* Returns true if `name` can identify a node, unlike "" or an address such as 0.0.0.0. */
bool name_is_specific(const char *name);

/* Returns true if `a` and `b` are forms of the same name: "db" and "db.example.org", or "db_" with
 * two random suffixes. */
bool name_is_variant(const char *a, const char *b);

bool name_differs_only_in_digits(const char *a, const char *b);
