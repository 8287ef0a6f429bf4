/* Sizes that several parts of the dashboard share. */
#pragma once

enum { PROMPT_LINE_BYTES = 200, STATUS_MESSAGE_BYTES = 200 };
