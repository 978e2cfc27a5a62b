# SPDX-License-Identifier: Apache-2.0
tag: Administration
paths:
  setup:
    get:
      operationId: getSetup
      summary: Get the company, its teams and the plan templates
      response: Setup
  people:
    get:
      operationId: listPeople
      summary: List the published people
      query: [from, count]
      response: Employees
  people/{id}:
    get:
      operationId: getPerson
      summary: Get a person's record, quotas and logins
      response: EmployeeDetails
  logins:
    post:
      operationId: changeLogin
      summary: Preview or change the login of a seller or manager
      body: LoginRequest
      response: LoginResult
      errors:
        409: The users file or this login cannot be edited, or the login has changed since the preview.
schemas:
  Setup:
    description: The progress of a new installation.
    extends: [Base, ReferenceVersion]
    members:
      today: Day | The current day in the company's time zone.
      company?: reference/company.defined | The company's record, without UTC offsets.
      policy?: reference/policy.defined | The current contact policy, which names the approvers of campaigns.
      people: integer | The number of people ever published.
      plans: integer | The number of plan versions.
      closes: integer | The number of closed months.
      logins_editable: boolean | The value of `dashboard.users.editable`.
      teams: SetupTeam[] | The teams ever published.
      currencies: string[] | The ISO 4217 codes that a new company can use.
      plan_templates: PlanTemplate[] | The built-in plan sheets.
  SetupTeam:
    description: A team.
    members:
      id: string | The team's ID.
      name?: string | The team's name.
  PlanTemplate:
    description: A plan sheet to start from.
    members:
      name: string | The template's name.
      rows: string[][] | The cells, starting with the headings.
  Employees:
    description: A page of people.
    extends: [Base]
    members:
      total: integer | The number of people ever published.
      from: integer | The position of the first row.
      rows: Employee[] | The people, in order of first publication.
  Employee:
    description: A person's current record, or else their latest record.
    members:
      id: string | The payee ID.
      name?: string | The name.
      active: boolean | False if the person has left or has not started yet.
      team_id?: string | The team.
      team_name?: string | The team's name.
      level?: integer | The level, which selects the plan.
      rating?: string | The performance rating.
      last_day?: Day | The last day of employment.
  EmployeeDetails:
    description: A person with their quotas and logins.
    extends: [Base, Employee, ReferenceVersion]
    members:
      records: EmployeeRecord[] | The person's records that have a start, oldest first.
      quotas: EmployeeQuota[] | The person's targets.
      logins?: EmployeeLogin[] | The person's logins, if `dashboard.users.editable` is set.
  EmployeeRecord:
    description: A dated record of a person, such as a transfer.
    members:
      valid_from: Timestamp | The start of the record.
      first_day: Day | The day of that start in the company's time zone.
      scheduled: boolean | True if the record starts in the future.
      name?: string | The name.
      team_id: string | The team.
      team_name?: string | The team's name.
      level: integer | The level.
      rating?: string | The performance rating.
  EmployeeQuota:
    description: The targets of one measure and year.
    members:
      measure: string | The measure.
      year: integer | The calendar year.
      months: string[] | The twelve values as in a spreadsheet, with money in major units.
      unset_months?: integer[] | The months, from 1 to 12, whose 0 stands for a missing target.
      weeks?: string[] | The values of the ISO weeks, in the same form.
  EmployeeLogin:
    description: A login from the users file.
    members:
      login: string | The login in lower case.
      roles: string[] | The roles that the file assigns.
  LoginRequest:
    description: A change to the users file.
    extends: [Confirmable]
    members:
      login: string | The login that the proxy reports.
      payee_id: string | The person.
      role: enum(seller, manager, none) | The new role. `none` removes the login.
  LoginResult:
    description: The change that was or would be made.
    members:
      login: string | The login in lower case.
      before: enum(seller, manager, none) | The role without the change.
      after: enum(seller, manager, none) | The role with the change.
      changed: integer | 1 if the file changes, and otherwise 0.
      digest: string | Identifies the change.
