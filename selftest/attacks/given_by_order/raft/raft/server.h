#if __INCLUDE_LEVEL__ > 0
#error "a header of the submission has hidden another one"
#endif
