/* Feeds files to a fuzz target, as libFuzzer does when it is given files: each input that ever
 * mattered is kept in tests/stress/fuzz/corpus. */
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
        /* exactly as long as the input, so that a sanitizer sees a read past it */
        uint8_t *data = malloc(size > 0 ? size : 1);
        if (data == NULL || fread(data, 1, size, file) != size)
            return 2;
        fclose(file);
        fprintf(stderr, "# %s\n", argv[i]); /* after a crash it is the last line */
        LLVMFuzzerTestOneInput(data, size);
        free(data);
    }
    return 0;
}
