/* Runs a fuzz target on the given files, as libFuzzer does.  The regression inputs are in
 * tests/stress/fuzz/corpus. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "stress/fuzz/fuzz.h"

int main(int argc, char **argv) {
    for (int i = 1; i < argc; i++) {
        FILE *file = fopen(argv[i], "rb");
        struct stat info;
        if (file == NULL || fstat(fileno(file), &info) != 0)
            return 2;
        const size_t size = (size_t)info.st_size;
        /* Allocate the exact size, so that a sanitizer detects reads past the end. */
        uint8_t *data = malloc(size > 0 ? size : 1);
        if (data == NULL || fread(data, 1, size, file) != size)
            return 2;
        fclose(file);
        fprintf(stderr, "# %s\n", argv[i]); /* identifies the input after a crash */
        LLVMFuzzerTestOneInput(data, size);
        free(data);
    }
    return 0;
}
