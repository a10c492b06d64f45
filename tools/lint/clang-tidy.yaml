# Checks that find mistakes. Style is the job of clang-format.
#
# These checks of the bugprone group are off, because they mostly report correct code here:
#   easily-swappable-parameters             any two strings in a row
#   narrowing-conversions, implicit-...     sizes and indices are int or int64_t, as in Google's style
#   exception-escape                        an exception that leaves main() is a bug, and ends the program
#   unchecked-optional-access               does not understand ASSERT_TRUE, and can run for hours
#   reserved-identifier                     spends most of the time in the standard library
Checks: >
  -*,
  clang-diagnostic-*,
  bugprone-*,
  -bugprone-easily-swappable-parameters,
  -bugprone-narrowing-conversions,
  -bugprone-implicit-widening-of-multiplication-result,
  -bugprone-exception-escape,
  -bugprone-unchecked-optional-access,
  -bugprone-reserved-identifier,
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
