/* Sizes that several parts of the dashboard share. */
#pragma once

enum { TYPED_BYTES = 200, ANSWER_BYTES = 200 }; /* a line at the prompt, and the answer to it */
