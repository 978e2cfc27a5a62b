# SPDX-License-Identifier: Apache-2.0
tag: Administration
paths:
  reassignments:
    post:
      operationId: reassignOrder
      summary: Preview or correct an order's sellers
      body: ReassignmentRequest
      response: CorrectionResult
      errors:
        409: The sellers differ from `previous_splits`, the order has changed since the preview, or a later amendment takes precedence.
        422: The worker would reject these sellers.
  publication:
    get:
      operationId: getPublicationWork
      summary: Show the progress of applying published data to earlier events
      response: PublicationWork
  recalculations:
    post:
      operationId: recalculateOrders
      summary: Preview or recalculate existing orders
      body: RecalculationRequest
      response: RecalculationResult
      errors:
        409: The data has changed since the preview.
  retries:
    post:
      operationId: retryOrders
      summary: Preview or retry up to 10,000 rejected order events
      body: Confirmable
      response: RetryResult
      errors:
        409: The data has changed since the preview.
schemas:
  Confirmable:
    description: A request for a preview, or its confirmation.
    members:
      dry_run: boolean | True requests a preview.
      digest?: string | The preview's digest. It is required unless `dry_run` is true.
  CorrectionResult:
    description: The effect of a correction.
    members:
      changed: integer | The number of changed orders or retried events.
      pay: PayChange[] | Each affected person's earnings before and after the correction.
      payouts?: PayoutChange[] | The effect on the statements of open months.
      payouts_error?: string | The reason why `payouts` could not be calculated.
      digest: string | Identifies the changes.
  ReassignmentRequest:
    description: The correct sellers of an order.
    extends: [Confirmable]
    members:
      order_id: Id | The order.
      splits: orders/order.created#split[] | All sellers, with their weights.
      previous_splits?: orders/order.created#split[] | The sellers that the caller has read, which may be none. The request fails if it would replace any others.
  PublicationWork:
    description: The latest work in which this dashboard applied published data to earlier events.
    extends: [Base]
    members:
      finished: boolean | False while any publication is being applied. Payouts are refused until then.
      phase?: string | While this dashboard does the work, `waiting`, `retrying`, `searching` or `recalculating`.
      done?: integer | The number of records that the phase has sent.
      total?: integer | The number of records in the phase, or 0 if it is not known.
      error?: string | The reason why the latest attempt failed. The dashboard tries again by itself.
      retried: integer | The number of retried events.
      orders: integer | The number of recalculated orders.
      activities: integer | The number of recalculated activities and visits.
      moved: integer | The number of leads, costs and other records that received other organizational units or exchange rates.
      closed_windows: integer | The number of recalculated closed windows.
      needs_decision: boolean | True if the work has left open items that stop payouts.
  RecalculationRequest:
    description: The orders to which the published reference data is applied.
    extends: [Confirmable]
    members:
      since: string | The date or time of the earliest order.
      units?: boolean | True also moves sales to match backdated team assignments.
  RecalculationResult:
    description: The effect of a recalculation.
    extends: [CorrectionResult]
    members:
      unrated: integer | The number of orders that stay unchanged because a seller, plan or exchange rate is missing.
      unrated_orders: string[] | The first 20 such orders.
  RetryResult:
    description: The effect of retrying rejected order events.
    extends: [CorrectionResult]
    members:
      remaining: integer | The number of events that are not retried, or that are rejected again.
