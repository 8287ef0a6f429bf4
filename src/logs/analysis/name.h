/* What the form of a node's name tells.  A node may have one name of each kind. */
#pragma once

#include <stdbool.h>

#include "logs/read/slice.h"

enum name_kind { NAME_NUMBER, NAME_ID, NAME_LOOPBACK, NAME_ADDRESS, NAME_HOST };

enum name_kind name_kind_of(const char *name);

/* Returns "b" of user@b, "10.0.0.2" of http://10.0.0.2:2380, and "" of a port alone. */
struct slice name_host(const char *name);

/* Does it single out a node?  The empty name and an address such as 0.0.0.0 do not. */
bool name_is_specific(const char *name);

/* Are they two forms of one name: "db" and "db.example.org", or "db_" with two random ends? */
bool name_is_variant(const char *a, const char *b);

/* Do they differ in nothing but their digits? */
bool name_differs_only_in_digits(const char *a, const char *b);
