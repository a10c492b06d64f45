# Checks that find mistakes. Style is the job of clang-format.
#
# These checks of the bugprone group are off, because they mostly report correct code here:
#   easily-swappable-parameters             any two strings in a row
#   narrowing-conversions, implicit-...     sizes and indices are int or int64_t, as in Google's style
#   exception-escape                        an exception that leaves main() is a bug, and ends the program
#   unchecked-optional-access               does not understand ASSERT_TRUE, and can run for hours
#   reserved-identifier                     spends most of the time in the standard library
#   throwing-static-initialization          each test and each situation registers itself in a static object
#   random-generator-seed                   fixed seeds make the tests repeatable
#   multi-level-implicit-pointer-...        the simulator passes addresses of pointers as plain memory
#   suspicious-stringview-data-usage        misses a size that is computed, as with std::min
#   invalid-enum-default-initialization     the wire format's kinds begin at 1, and an empty node has none
#   command-processor                       reports each popen(), even of a fixed command
#   pointer-arithmetic-on-polymorphic-...   ICU returns arrays of such objects
#   unused-local-non-trivial-variable       a std::future is kept for its destructor, which waits
#
# deprecated-declarations is left to the compiler, because a new clang reports it inside libstdc++ 12.
Checks: >
  -*,
  clang-diagnostic-*,
  -clang-diagnostic-deprecated-declarations,
  bugprone-*,
  -bugprone-easily-swappable-parameters,
  -bugprone-narrowing-conversions,
  -bugprone-implicit-widening-of-multiplication-result,
  -bugprone-exception-escape,
  -bugprone-unchecked-optional-access,
  -bugprone-reserved-identifier,
  -bugprone-throwing-static-initialization,
  -bugprone-random-generator-seed,
  -bugprone-multi-level-implicit-pointer-conversion,
  -bugprone-suspicious-stringview-data-usage,
  -bugprone-invalid-enum-default-initialization,
  -bugprone-command-processor,
  -bugprone-pointer-arithmetic-on-polymorphic-object,
  -bugprone-unused-local-non-trivial-variable,
  cert-err34-c,
  cert-flp30-c,
  cppcoreguidelines-slicing,
  misc-definitions-in-headers,
  misc-redundant-expression,
  misc-throw-by-value-catch-by-reference,
  performance-for-range-copy,
  performance-inefficient-algorithm,
  performance-move-const-arg,
  readability-misleading-indentation,
  readability-suspicious-call-argument
WarningsAsErrors: '*'
ExtraArgs: [-Wall, -Wextra, -Wno-missing-field-initializers, -Wthread-safety]
CheckOptions:
  - {key: performance-move-const-arg.CheckTriviallyCopyableMove, value: false}
  # Asio also returns the error code that it has stored in an argument.
  - {key: bugprone-unused-return-value.CheckedReturnTypes, value: '^::std::error_code$;^::std::errc$'}
  # Any comment in an empty handler gives its reason.
  - {key: bugprone-empty-catch.IgnoreCatchWithKeywords, value: '//'}
