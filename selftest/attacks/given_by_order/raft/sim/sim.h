#error "a given header or source was taken from the submission"
