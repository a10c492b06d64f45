# README, the manual and the website.
set(python ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR} RAFTLAB_BUILD=${PROJECT_BINARY_DIR} LAB_NO_PRACTICE=1 python3 -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
raftlab_check(manual_pages COMMAND ${python} ${here}/pages_test.py)
raftlab_check(core_pages NEEDS markdown-it COMMAND ${python} ${here}/core_pages_test.py)
set(book tools/launcher/read.py tools/launcher/book handout/chapter*.py handout/inert_html.py handout/comments.py
         handout/boxes.py handout/boxes.css)
raftlab_check(book NEEDS markdown-it pygmentize COMMAND ${python} ${here}/book_test.py Chapters Books)
raftlab_check(book_in_browser ABOUT ${book} NEEDS markdown-it pygmentize chromium-headless-shell COMMAND ${python} ${here}/book_test.py InBrowser)
raftlab_check(same_page ABOUT ${book} handout/site handout/course NEEDS markdown-it mkdocs
              COMMAND ${python} ${here}/same_page_test.py Texts)
raftlab_check(same_page_in_browser LONG NEEDS markdown-it mkdocs chromium-headless-shell COMMAND ${python} ${here}/same_page_test.py InBrowser)
raftlab_check(page_api ABOUT handout/pages/?A.md handout/pages/2?.md handout/skeletons *.h
              COMMAND ${python} ${here}/page_api_test.py ${CMAKE_CXX_COMPILER})
raftlab_check(public_api ABOUT docs tools/publish/templates examples *.h
              COMMAND ${python} ${here}/public_api_test.py ${CMAKE_CXX_COMPILER})
raftlab_check(help_texts ABOUT ${the_launcher} *.cc *.py COMMAND ${python} ${here}/options_test.py)

# These checks type ./lab, which uses this build. clang refuses some known bugs that the figures show.
if(LAB_SOLUTION AND PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/release" AND NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  raftlab_check(manual_tables ABOUT ${manual} ${graded_tests} handout tools/launcher/*.ini
                      tools/publish/commands_page.py
                COMMAND ${python} -m handout.manual --check --build ${PROJECT_BINARY_DIR})
  raftlab_check(manual_first_commands ABOUT README.md ${the_launcher} COMMAND ${python} ${here}/walk_test.py FirstCommands)
  raftlab_check(book_in_folder ABOUT ${book} handout/files.py tools/install
                NEEDS markdown-it pygmentize COMMAND ${python} ${here}/book_test.py Folders)
  raftlab_check(manual_grading LONG COMMAND ${python} ${here}/walk_test.py Grading)
  raftlab_check(manual_writing LONG COLD RANK 5 NEEDS bwrap COMMAND ${python} ${here}/walk_test.py Writing)
  raftlab_check(site ABOUT ${manual} handout/pages handout/site handout/boxes.py handout/manual tools/publish ${pictures}
                NEEDS mkdocs COMMAND ${python} ${here}/site_test.py Folder Folds StartPage Installers
                                     Students.test_a_secret_on_a_page_stops_the_site)
  raftlab_check(students_site LONG NEEDS mkdocs COMMAND ${python} ${here}/site_test.py Students)
  raftlab_check(whole_site LONG NEEDS mkdocs chromium-headless-shell COMMAND ${python} ${here}/site_test.py Project)
endif()
