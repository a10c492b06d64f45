// Part of Raftlab, under the MIT License (see LICENSE).
//
// The titles of columns in the tables of Canvas, Moodle and Gradescope. Only Moodle translates
// them. The languages here are English, German, French, Spanish, Portuguese, Italian and Dutch.

#ifndef RAFTLAB_GRADING_STUDENTS_TITLES_H_
#define RAFTLAB_GRADING_STUDENTS_TITLES_H_

#include "grading/tables/table.h"

namespace grading {

struct PlatformTitles {
  // About a student:
  Titles submission = {"submission", "submissions"};
  Titles name = {"Student",       "Full name",
                 "Student name",  "Vollständiger Name",
                 "Nom complet",   "Nombre completo",
                 "Nome completo", "Volledige naam",
                 "Name",          "Nome"};
  Titles first_name = {"First name", "Given name", "Vorname", "Prénom",
                       "Nombre",     "Nome",       "Voornaam"};
  Titles last_name = {"Last name",      "Surname", "Family name", "Nachname",
                      "Nom de famille", "Nom",     "Apellido(s)", "Apellido",
                      "Sobrenome",      "Apelido", "Cognome",     "Achternaam"};
  Titles id = {"Identifier",     "ID",           "Identifiant", "Identificador",
               "Identificativo", "Identificatie"};
  Titles student_number = {"SIS User ID",
                           "SID",
                           "ID number",
                           "Student ID",
                           "Student number",
                           "OrgDefinedId",
                           "ID-Nummer",
                           "Matrikelnummer",
                           "Numéro d'identification",
                           "Número de ID",
                           "Número de identificação",
                           "Codice identificativo"};
  Titles login = {"SIS Login ID",
                  "Username",
                  "Login",
                  "Anmeldename",
                  "Nom d'utilisateur",
                  "Nombre de usuario",
                  "Identificação de usuário",
                  "Gebruikersnaam"};
  Titles section = {"Section", "Sections", "Section name"};
  Titles email = {"Email address",       "Email",
                  "E-Mail-Adresse",      "Adresse de courriel",
                  "Dirección de correo", "Endereço de email",
                  "Indirizzo email",     "E-mailadres"};
  Titles role = {"Role"};
  Titles github = {"GitHub username", "GitHub login", "GitHub"};

  // In Moodle's grading worksheet:
  Titles group = {"Group", "Gruppe", "Groupe", "Grupo", "Gruppo", "Groep"};
  Titles status = {"Status", "Statut", "Estado", "Stato"};
  Titles drafts = {"Draft",    "Entwurf", "Brouillon", "Borrador",
                   "Rascunho", "Bozza",   "Kladwerk",  "Concept"};  // the first word of a status
  Titles grade = {"Grade", "Bewertung", "Note",        "Calificación",
                  "Nota",  "Avaliação", "Valutazione", "Cijfer"};
  Titles maximum = {"Maximum grade", "Bestwertung",         "Note maximale",  "Calificación máxima",
                    "Nota máxima",   "Valutazione massima", "Maximaal cijfer"};
  Titles handed_in = {"Last modified (submission)",
                      "Zuletzt geändert (Abgabe)",
                      "Dernière modification (travail remis)",
                      "Última modificación (entrega)",
                      "Última modificação (envio)",
                      "Última atualização (submissão)",
                      "Ultima modifica (consegna)",
                      "Laatst gewijzigd (inzending)"};
  Titles feedback = {"Feedback comments",         "Feedback als Kommentar",
                     "Feedback par commentaires", "Comentarios de retroalimentación",
                     "Comentários de feedback",   "Commenti"};
};

inline const PlatformTitles& KnownTitles() {
  static const auto* const titles = new PlatformTitles;
  return *titles;
}

}  // namespace grading

#endif  // RAFTLAB_GRADING_STUDENTS_TITLES_H_
