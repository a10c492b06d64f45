# The settings of CPack. command.py adds the dependencies, because their names differ between systems.
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_DIRECTORY ${PROJECT_BINARY_DIR}/package/made)
set(CPACK_PACKAGE_CONTACT "Raftlab maintainers <maintainers@raftlab.invalid>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "labs for a course on distributed systems")
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_ALL raftlab student staff)
set(CPACK_COMPONENT_RAFTLAB_GROUP students)
set(CPACK_COMPONENT_STUDENT_GROUP students)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
    OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION education)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

set(CPACK_DEBIAN_STUDENTS_PACKAGE_NAME raftlab)
set(CPACK_DEBIAN_STUDENTS_PACKAGE_RECOMMENDS "gdb, git")
set(CPACK_DEBIAN_STUDENTS_PACKAGE_SUGGESTS "clangd, redis-tools")
set(CPACK_DEBIAN_STUDENTS_DESCRIPTION
"Students write Raft and key/value services in C++. Raftlab tests them on
simulated machines with an unreliable network, and replays every failure.
This package has the command raftlab, the libraries, the public tests, the
skeletons and the pages. It has no solution.")

set(CPACK_DEBIAN_STAFF_PACKAGE_NAME raftlab-staff)
set(CPACK_DEBIAN_STAFF_DESCRIPTION
"This package adds the commands of instructors and graders to raftlab: grading,
exports, releases and known bugs. It has the reference solutions, so do not
install it on a machine where students log in.")

set(CPACK_VERBATIM_VARIABLES ON)
include(CPack)
