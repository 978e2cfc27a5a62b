# SPDX-License-Identifier: Apache-2.0
# The topics of Tallyworks and what is in them. The shapes are in the JSON Schema files that this
# one refers to.
asyncapi: 3.0.0
info:
  title: Tallyworks
  version: 0.10.0
  description: >-
    Tallyworks reads sales events and publishes commissions, statements and alerts. Messages are
    CloudEvents 1.0 in JSON, in structured mode (shown here) or binary mode. Topic names can have a
    configured prefix. All topics are partitioned by the murmur2 hash of the key.
  license:
    name: Apache-2.0
defaultContentType: application/cloudevents+json
channels:
  orders:
    address: orders
    description: This topic contains order events. The key is `order_id`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: orders
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      order.created:
        $ref: '#/components/messages/order.created'
      subscription.made:
        $ref: '#/components/messages/subscription.made'
      contract.signed:
        $ref: '#/components/messages/contract.signed'
      mortgage.granted:
        $ref: '#/components/messages/mortgage.granted'
      payment.collected:
        $ref: '#/components/messages/payment.collected'
      payment.refunded:
        $ref: '#/components/messages/payment.refunded'
      order.delivered:
        $ref: '#/components/messages/order.delivered'
      order.cancelled:
        $ref: '#/components/messages/order.cancelled'
      order.amended:
        $ref: '#/components/messages/order.amended'
      order.reopened:
        $ref: '#/components/messages/order.reopened'
      order.credited:
        $ref: '#/components/messages/order.credited'
      order.redated:
        $ref: '#/components/messages/order.redated'
      order.voided:
        $ref: '#/components/messages/order.voided'
      order.followed_up:
        $ref: '#/components/messages/order.followed_up'
      credit_note.issued:
        $ref: '#/components/messages/credit_note.issued'
      payment.voided:
        $ref: '#/components/messages/payment.voided'
      tallyworks.order.recalculated:
        $ref: '#/components/messages/tallyworks.order.recalculated'
      tallyworks.entities.archived:
        $ref: '#/components/messages/tallyworks.entities.archived'
      tallyworks.entities.restored:
        $ref: '#/components/messages/tallyworks.entities.restored'
      tallyworks.timer.due:
        $ref: '#/components/messages/tallyworks.timer.due'
      tallyworks.reference.advanced:
        $ref: '#/components/messages/tallyworks.reference.advanced'
      tallyworks.entities.indexed:
        $ref: '#/components/messages/tallyworks.entities.indexed'
      tallyworks.logic.advanced:
        $ref: '#/components/messages/tallyworks.logic.advanced'
  reference:
    address: reference
    description: This topic contains reference data such as people, units and plans. The key is `<kind>:<id>`. Retention is unlimited.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: reference
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      company.defined:
        $ref: '#/components/messages/company.defined'
      unit.defined:
        $ref: '#/components/messages/unit.defined'
      person.defined:
        $ref: '#/components/messages/person.defined'
      partner.defined:
        $ref: '#/components/messages/partner.defined'
      channel.defined:
        $ref: '#/components/messages/channel.defined'
      project.defined:
        $ref: '#/components/messages/project.defined'
      segment.defined:
        $ref: '#/components/messages/segment.defined'
      product.defined:
        $ref: '#/components/messages/product.defined'
      exchange_rate.defined:
        $ref: '#/components/messages/exchange_rate.defined'
      plan.defined:
        $ref: '#/components/messages/plan.defined'
      company.withdrawn:
        $ref: '#/components/messages/company.withdrawn'
      unit.withdrawn:
        $ref: '#/components/messages/unit.withdrawn'
      person.withdrawn:
        $ref: '#/components/messages/person.withdrawn'
      partner.withdrawn:
        $ref: '#/components/messages/partner.withdrawn'
      channel.withdrawn:
        $ref: '#/components/messages/channel.withdrawn'
      project.withdrawn:
        $ref: '#/components/messages/project.withdrawn'
      segment.withdrawn:
        $ref: '#/components/messages/segment.withdrawn'
      product.withdrawn:
        $ref: '#/components/messages/product.withdrawn'
      exchange_rate.withdrawn:
        $ref: '#/components/messages/exchange_rate.withdrawn'
      plan.withdrawn:
        $ref: '#/components/messages/plan.withdrawn'
      calendar.defined:
        $ref: '#/components/messages/calendar.defined'
      calendar.withdrawn:
        $ref: '#/components/messages/calendar.withdrawn'
      deadline.defined:
        $ref: '#/components/messages/deadline.defined'
      deadline.withdrawn:
        $ref: '#/components/messages/deadline.withdrawn'
      protection.defined:
        $ref: '#/components/messages/protection.defined'
      protection.withdrawn:
        $ref: '#/components/messages/protection.withdrawn'
      policy.defined:
        $ref: '#/components/messages/policy.defined'
      policy.withdrawn:
        $ref: '#/components/messages/policy.withdrawn'
      contest.defined:
        $ref: '#/components/messages/contest.defined'
      contest.withdrawn:
        $ref: '#/components/messages/contest.withdrawn'
      pool.defined:
        $ref: '#/components/messages/pool.defined'
      pool.withdrawn:
        $ref: '#/components/messages/pool.withdrawn'
      draw.defined:
        $ref: '#/components/messages/draw.defined'
      draw.withdrawn:
        $ref: '#/components/messages/draw.withdrawn'
      rota.defined:
        $ref: '#/components/messages/rota.defined'
      rota.withdrawn:
        $ref: '#/components/messages/rota.withdrawn'
      routing.defined:
        $ref: '#/components/messages/routing.defined'
      routing.withdrawn:
        $ref: '#/components/messages/routing.withdrawn'
      rule.defined:
        $ref: '#/components/messages/rule.defined'
      rule.withdrawn:
        $ref: '#/components/messages/rule.withdrawn'
      scorecard.defined:
        $ref: '#/components/messages/scorecard.defined'
      scorecard.withdrawn:
        $ref: '#/components/messages/scorecard.withdrawn'
      kpi.defined:
        $ref: '#/components/messages/kpi.defined'
      kpi.withdrawn:
        $ref: '#/components/messages/kpi.withdrawn'
      target.defined:
        $ref: '#/components/messages/target.defined'
      target.withdrawn:
        $ref: '#/components/messages/target.withdrawn'
      period.closed:
        $ref: '#/components/messages/period.closed'
      link.revoked:
        $ref: '#/components/messages/link.revoked'
      payroll.advanced:
        $ref: '#/components/messages/payroll.advanced'
      payroll.entered:
        $ref: '#/components/messages/payroll.entered'
      payroll.configured:
        $ref: '#/components/messages/payroll.configured'
      payroll.proposed:
        $ref: '#/components/messages/payroll.proposed'
      payroll.itemized:
        $ref: '#/components/messages/payroll.itemized'
      payroll.approved:
        $ref: '#/components/messages/payroll.approved'
      payroll.rejected:
        $ref: '#/components/messages/payroll.rejected'
      publication.progressed:
        $ref: '#/components/messages/publication.progressed'
      item.settled:
        $ref: '#/components/messages/item.settled'
      import.assumed:
        $ref: '#/components/messages/import.assumed'
      import.configured:
        $ref: '#/components/messages/import.configured'
      mapping.saved:
        $ref: '#/components/messages/mapping.saved'
      tallyworks.reference.ended:
        $ref: '#/components/messages/tallyworks.reference.ended'
      tallyworks.schema.selected:
        $ref: '#/components/messages/tallyworks.schema.selected'
      tallyworks.format.selected:
        $ref: '#/components/messages/tallyworks.format.selected'
  credits:
    address: credits
    description: This topic contains credits, activities and adjustments of payees. The key is `payee_id`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: credits
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      activities.block:
        $ref: '#/components/messages/activities.block'
      activity.recorded:
        $ref: '#/components/messages/activity.recorded'
      activity.voided:
        $ref: '#/components/messages/activity.voided'
      adjustment.made:
        $ref: '#/components/messages/adjustment.made'
      bonuses.block:
        $ref: '#/components/messages/bonuses.block'
      closings.block:
        $ref: '#/components/messages/closings.block'
      advances.block:
        $ref: '#/components/messages/advances.block'
      repricings.block:
        $ref: '#/components/messages/repricings.block'
      arrears.block:
        $ref: '#/components/messages/arrears.block'
      credits.block:
        $ref: '#/components/messages/credits.block'
      tallyworks.activity.recalculated:
        $ref: '#/components/messages/tallyworks.activity.recalculated'
      tallyworks.timer.due:
        $ref: '#/components/messages/tallyworks.timer.due'
      tallyworks.reference.advanced:
        $ref: '#/components/messages/tallyworks.reference.advanced'
      tallyworks.logic.advanced:
        $ref: '#/components/messages/tallyworks.logic.advanced'
  measures:
    address: measures
    description: This topic contains internal changes to aggregates. The key is `<kind>:<id>`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: measures
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      lift_changes.block:
        $ref: '#/components/messages/lift_changes.block'
      campaign_changes.block:
        $ref: '#/components/messages/campaign_changes.block'
      turns.block:
        $ref: '#/components/messages/turns.block'
      measures.block:
        $ref: '#/components/messages/measures.block'
      tallyworks.boards.repaired:
        $ref: '#/components/messages/tallyworks.boards.repaired'
      tallyworks.timer.due:
        $ref: '#/components/messages/tallyworks.timer.due'
      tallyworks.reference.advanced:
        $ref: '#/components/messages/tallyworks.reference.advanced'
      tallyworks.entities.indexed:
        $ref: '#/components/messages/tallyworks.entities.indexed'
      tallyworks.logic.advanced:
        $ref: '#/components/messages/tallyworks.logic.advanced'
  commissions:
    address: commissions
    description: This topic contains commissions, clawbacks, bonuses and reallocations. The key is `payee_id`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: commissions
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      bonus.posted:
        $ref: '#/components/messages/bonus.posted'
      commission.accrued:
        $ref: '#/components/messages/commission.accrued'
      commission.clawed_back:
        $ref: '#/components/messages/commission.clawed_back'
      commission.reallocated:
        $ref: '#/components/messages/commission.reallocated'
  statements:
    address: statements
    description: This topic contains the statements of closed months, advances and account entries. The key is `payee_id`, except in `payroll.completed`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: statements
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      statement.issued:
        $ref: '#/components/messages/statement.issued'
      payroll.completed:
        $ref: '#/components/messages/payroll.completed'
      advance.paid:
        $ref: '#/components/messages/advance.paid'
      account.entered:
        $ref: '#/components/messages/account.entered'
  orders_dlq:
    address: orders.dlq
    description: Records rejected from the orders topic. Each is copied once, to the same partition number.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: orders.dlq
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      tallyworks.dlq.redriven:
        $ref: '#/components/messages/tallyworks.dlq.redriven'
      refused:
        $ref: '#/components/messages/refused'
  credits_dlq:
    address: credits.dlq
    description: Records rejected from the credits topic. Each is copied once, to the same partition number.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: credits.dlq
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      tallyworks.dlq.redriven:
        $ref: '#/components/messages/tallyworks.dlq.redriven'
      refused:
        $ref: '#/components/messages/refused'
  measures_dlq:
    address: measures.dlq
    description: Records rejected from the measures topic. Each is copied once, to the same partition number.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: measures.dlq
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      tallyworks.dlq.redriven:
        $ref: '#/components/messages/tallyworks.dlq.redriven'
      refused:
        $ref: '#/components/messages/refused'
  signals:
    address: signals
    description: This topic contains signals that raise and resolve alerts, and responses to alerts. The key is `alert_key`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: signals
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      alert.acknowledged:
        $ref: '#/components/messages/alert.acknowledged'
      alert.silenced:
        $ref: '#/components/messages/alert.silenced'
      signal.changed:
        $ref: '#/components/messages/signal.changed'
      signals.block:
        $ref: '#/components/messages/signals.block'
      tallyworks.timer.due:
        $ref: '#/components/messages/tallyworks.timer.due'
      tallyworks.reference.advanced:
        $ref: '#/components/messages/tallyworks.reference.advanced'
      tallyworks.entities.recovered:
        $ref: '#/components/messages/tallyworks.entities.recovered'
      tallyworks.logic.advanced:
        $ref: '#/components/messages/tallyworks.logic.advanced'
  signals_dlq:
    address: signals.dlq
    description: Records rejected from the signals topic. Each is copied once, to the same partition number.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: signals.dlq
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      tallyworks.dlq.redriven:
        $ref: '#/components/messages/tallyworks.dlq.redriven'
      refused:
        $ref: '#/components/messages/refused'
  alerts:
    address: alerts
    description: This topic contains firing and resolved alerts. The key is `alert_key`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: alerts
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - compact
    messages:
      alert.firing:
        $ref: '#/components/messages/alert.firing'
      alert.resolved:
        $ref: '#/components/messages/alert.resolved'
  leads:
    address: leads
    description: This topic contains events about leads, deal registrations, visits, opportunities, complaints and contacts. The key is `customer_key`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: leads
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      purchases.block:
        $ref: '#/components/messages/purchases.block'
      sales.block:
        $ref: '#/components/messages/sales.block'
      lead_orders.block:
        $ref: '#/components/messages/lead_orders.block'
      revenue_changes.block:
        $ref: '#/components/messages/revenue_changes.block'
      complaint.opened:
        $ref: '#/components/messages/complaint.opened'
      complaint.replied:
        $ref: '#/components/messages/complaint.replied'
      complaint.resolved:
        $ref: '#/components/messages/complaint.resolved'
      contact.clicked:
        $ref: '#/components/messages/contact.clicked'
      contact.complained:
        $ref: '#/components/messages/contact.complained'
      contact.declined:
        $ref: '#/components/messages/contact.declined'
      contact.delivered:
        $ref: '#/components/messages/contact.delivered'
      contact.failed:
        $ref: '#/components/messages/contact.failed'
      contact.opened:
        $ref: '#/components/messages/contact.opened'
      contact.requested:
        $ref: '#/components/messages/contact.requested'
      contact.responded:
        $ref: '#/components/messages/contact.responded'
      contact.sent:
        $ref: '#/components/messages/contact.sent'
      contact.unsubscribed:
        $ref: '#/components/messages/contact.unsubscribed'
      customer.listed:
        $ref: '#/components/messages/customer.listed'
      customer.unlisted:
        $ref: '#/components/messages/customer.unlisted'
      lead.accepted:
        $ref: '#/components/messages/lead.accepted'
      lead.assigned:
        $ref: '#/components/messages/lead.assigned'
      lead.closed:
        $ref: '#/components/messages/lead.closed'
      lead.contacted:
        $ref: '#/components/messages/lead.contacted'
      lead.created:
        $ref: '#/components/messages/lead.created'
      lead.progressed:
        $ref: '#/components/messages/lead.progressed'
      lead.qualified:
        $ref: '#/components/messages/lead.qualified'
      lead.returned:
        $ref: '#/components/messages/lead.returned'
      lead.voided:
        $ref: '#/components/messages/lead.voided'
      opportunity.lost:
        $ref: '#/components/messages/opportunity.lost'
      opportunity.amended:
        $ref: '#/components/messages/opportunity.amended'
      opportunity.reopened:
        $ref: '#/components/messages/opportunity.reopened'
      opportunity.opened:
        $ref: '#/components/messages/opportunity.opened'
      opportunity.won:
        $ref: '#/components/messages/opportunity.won'
      registration.extended:
        $ref: '#/components/messages/registration.extended'
      registration.submitted:
        $ref: '#/components/messages/registration.submitted'
      registration.voided:
        $ref: '#/components/messages/registration.voided'
      survey.answered:
        $ref: '#/components/messages/survey.answered'
      enquiry.received:
        $ref: '#/components/messages/enquiry.received'
      enquiry.answered:
        $ref: '#/components/messages/enquiry.answered'
      experiment.recorded:
        $ref: '#/components/messages/experiment.recorded'
      visit.arrived:
        $ref: '#/components/messages/visit.arrived'
      visit.assigned:
        $ref: '#/components/messages/visit.assigned'
      visit.registered:
        $ref: '#/components/messages/visit.registered'
      visit.validated:
        $ref: '#/components/messages/visit.validated'
      visit.voided:
        $ref: '#/components/messages/visit.voided'
      tallyworks.visit.recalculated:
        $ref: '#/components/messages/tallyworks.visit.recalculated'
      tallyworks.item.recalculated:
        $ref: '#/components/messages/tallyworks.item.recalculated'
      tallyworks.timer.due:
        $ref: '#/components/messages/tallyworks.timer.due'
      tallyworks.reference.advanced:
        $ref: '#/components/messages/tallyworks.reference.advanced'
      tallyworks.entities.recovered:
        $ref: '#/components/messages/tallyworks.entities.recovered'
      tallyworks.entities.indexed:
        $ref: '#/components/messages/tallyworks.entities.indexed'
      tallyworks.logic.advanced:
        $ref: '#/components/messages/tallyworks.logic.advanced'
  leads_dlq:
    address: leads.dlq
    description: Records rejected from the leads topic. Each is copied once, to the same partition number.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: leads.dlq
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      tallyworks.dlq.redriven:
        $ref: '#/components/messages/tallyworks.dlq.redriven'
      refused:
        $ref: '#/components/messages/refused'
  tallyworks_audit:
    address: tallyworks.audit
    description: This topic contains the audit trail of changes and payroll exports. The key is `operation_id`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: tallyworks.audit
        partitions: 1
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      operation.recorded:
        $ref: '#/components/messages/operation.recorded'
  rulings:
    address: rulings
    description: This topic contains decisions on deal registrations. The key is `partner_id`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: rulings
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      ruling.made:
        $ref: '#/components/messages/ruling.made'
  contacts:
    address: contacts
    description: This topic contains answers to contact requests. The key is `customer_key`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: contacts
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      contact.allowed:
        $ref: '#/components/messages/contact.allowed'
      contact.suppressed:
        $ref: '#/components/messages/contact.suppressed'
  campaigns:
    address: campaigns
    description: This topic contains campaigns, contact requests, costs and KPI reports. The key is `campaign_id`, `cost_id` or `kpi_id`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: campaigns
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      campaign.approved:
        $ref: '#/components/messages/campaign.approved'
      campaign.drafted:
        $ref: '#/components/messages/campaign.drafted'
      campaign.ended:
        $ref: '#/components/messages/campaign.ended'
      campaign.paused:
        $ref: '#/components/messages/campaign.paused'
      campaign.rejected:
        $ref: '#/components/messages/campaign.rejected'
      campaign.started:
        $ref: '#/components/messages/campaign.started'
      campaign.submitted:
        $ref: '#/components/messages/campaign.submitted'
      contact.requested:
        $ref: '#/components/messages/contact.requested'
      cost.booked:
        $ref: '#/components/messages/cost.booked'
      kpi.reported:
        $ref: '#/components/messages/kpi.reported'
      tallyworks.cost.recalculated:
        $ref: '#/components/messages/tallyworks.cost.recalculated'
      tallyworks.timer.due:
        $ref: '#/components/messages/tallyworks.timer.due'
      tallyworks.reference.advanced:
        $ref: '#/components/messages/tallyworks.reference.advanced'
      tallyworks.entities.recovered:
        $ref: '#/components/messages/tallyworks.entities.recovered'
      tallyworks.entities.indexed:
        $ref: '#/components/messages/tallyworks.entities.indexed'
      tallyworks.logic.advanced:
        $ref: '#/components/messages/tallyworks.logic.advanced'
  campaigns_dlq:
    address: campaigns.dlq
    description: Records rejected from the campaigns topic. Each is copied once, to the same partition number.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: campaigns.dlq
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      tallyworks.dlq.redriven:
        $ref: '#/components/messages/tallyworks.dlq.redriven'
      refused:
        $ref: '#/components/messages/refused'
  balances:
    address: balances
    description: This topic contains counts and movements of stock and of partners' accounts. The key is `balance_id`.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: balances
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      balance.counted:
        $ref: '#/components/messages/balance.counted'
      balance.moved:
        $ref: '#/components/messages/balance.moved'
      balances.block:
        $ref: '#/components/messages/balances.block'
      tallyworks.timer.due:
        $ref: '#/components/messages/tallyworks.timer.due'
      tallyworks.reference.advanced:
        $ref: '#/components/messages/tallyworks.reference.advanced'
      tallyworks.entities.recovered:
        $ref: '#/components/messages/tallyworks.entities.recovered'
      tallyworks.logic.advanced:
        $ref: '#/components/messages/tallyworks.logic.advanced'
  balances_dlq:
    address: balances.dlq
    description: Records rejected from the balances topic. Each is copied once, to the same partition number.
    bindings:
      kafka:
        bindingVersion: 0.5.0
        topic: balances.dlq
        partitions: 8
        topicConfiguration:
          cleanup.policy:
            - delete
    messages:
      tallyworks.dlq.redriven:
        $ref: '#/components/messages/tallyworks.dlq.redriven'
      refused:
        $ref: '#/components/messages/refused'
operations:
  orders_reads_orders:
    action: receive
    channel:
      $ref: '#/channels/orders'
    summary: tally-orders processes order events.
  orders_sends_credits:
    action: send
    channel:
      $ref: '#/channels/credits'
    summary: tally-orders credits payees.
  orders_sends_leads:
    action: send
    channel:
      $ref: '#/channels/leads'
    summary: tally-orders reports the progress of the lead behind an order, sales and purchases.
  orders_sends_measures:
    action: send
    channel:
      $ref: '#/channels/measures'
    summary: tally-orders sends changes to aggregates.
  orders_refuses:
    action: send
    channel:
      $ref: '#/channels/orders_dlq'
    summary: tally-orders rejects an event.
  commissions_reads_credits:
    action: receive
    channel:
      $ref: '#/channels/credits'
    summary: tally-commissions applies rates.
  commissions_sends_commissions:
    action: send
    channel:
      $ref: '#/channels/commissions'
    summary: tally-commissions publishes commissions.
  commissions_sends_statements:
    action: send
    channel:
      $ref: '#/channels/statements'
    summary: tally-commissions publishes statements.
  commissions_sends_measures:
    action: send
    channel:
      $ref: '#/channels/measures'
    summary: tally-commissions sends changes to aggregates.
  commissions_refuses:
    action: send
    channel:
      $ref: '#/channels/credits_dlq'
    summary: tally-commissions rejects an entry.
  scoreboard_reads_measures:
    action: receive
    channel:
      $ref: '#/channels/measures'
    summary: tally-scoreboard updates the aggregates.
  scoreboard_sends_signals:
    action: send
    channel:
      $ref: '#/channels/signals'
    summary: tally-scoreboard signals aggregates that exceed their limits.
  scoreboard_sends_leads:
    action: send
    channel:
      $ref: '#/channels/leads'
    summary: tally-scoreboard assigns leads in rotation.
  scoreboard_refuses:
    action: send
    channel:
      $ref: '#/channels/measures_dlq'
    summary: tally-scoreboard rejects an entry.
  alerts_reads_signals:
    action: receive
    channel:
      $ref: '#/channels/signals'
    summary: tally-alerts keeps the state of each alert.
  alerts_sends_alerts:
    action: send
    channel:
      $ref: '#/channels/alerts'
    summary: tally-alerts publishes alerts.
  alerts_refuses:
    action: send
    channel:
      $ref: '#/channels/signals_dlq'
    summary: tally-alerts rejects an event.
  leads_reads_leads:
    action: receive
    channel:
      $ref: '#/channels/leads'
    summary: tally-leads processes the events of a customer.
  leads_sends_measures:
    action: send
    channel:
      $ref: '#/channels/measures'
    summary: tally-leads sends changes to aggregates, and asks for the next owner of a lead.
  leads_sends_credits:
    action: send
    channel:
      $ref: '#/channels/credits'
    summary: tally-leads sends valid visits, which plans can pay for.
  tools_send_audit:
    action: send
    channel:
      $ref: '#/channels/tallyworks_audit'
    summary: tallyctl and tally-dashboard record who made each change and who exported payroll.
  leads_sends_rulings:
    action: send
    channel:
      $ref: '#/channels/rulings'
    summary: tally-leads decides deal registrations.
  leads_sends_contacts:
    action: send
    channel:
      $ref: '#/channels/contacts'
    summary: tally-leads answers whether a customer may be contacted.
  orders_sends_signals:
    action: send
    channel:
      $ref: '#/channels/signals'
    summary: tally-orders signals overpaid and overdue orders, and breaches of floors and contracts.
  leads_sends_signals:
    action: send
    channel:
      $ref: '#/channels/signals'
    summary: tally-leads signals missed deadlines.
  campaigns_sends_signals:
    action: send
    channel:
      $ref: '#/channels/signals'
    summary: tally-campaigns signals late approvals.
  leads_refuses:
    action: send
    channel:
      $ref: '#/channels/leads_dlq'
    summary: tally-leads rejects an event.
  campaigns_reads_campaigns:
    action: receive
    channel:
      $ref: '#/channels/campaigns'
    summary: tally-campaigns keeps campaigns and checks requests.
  campaigns_sends_leads:
    action: send
    channel:
      $ref: '#/channels/leads'
    summary: tally-campaigns forwards requests that the campaign allows.
  campaigns_sends_contacts:
    action: send
    channel:
      $ref: '#/channels/contacts'
    summary: tally-campaigns answers requests that the campaign does not allow.
  campaigns_sends_measures:
    action: send
    channel:
      $ref: '#/channels/measures'
    summary: tally-campaigns sends changes of contact and cost figures.
  campaigns_refuses:
    action: send
    channel:
      $ref: '#/channels/campaigns_dlq'
    summary: tally-campaigns rejects an event.
  orders_sends_balances:
    action: send
    channel:
      $ref: '#/channels/balances'
    summary: tally-orders reports how orders change stock and accounts.
  balances_reads_balances:
    action: receive
    channel:
      $ref: '#/channels/balances'
    summary: tally-balances keeps stock and partners' accounts.
  balances_sends_measures:
    action: send
    channel:
      $ref: '#/channels/measures'
    summary: tally-balances sends the stock at each day's start.
  balances_sends_signals:
    action: send
    channel:
      $ref: '#/channels/signals'
    summary: tally-balances signals low stock and used credit.
  balances_refuses:
    action: send
    channel:
      $ref: '#/channels/balances_dlq'
    summary: tally-balances rejects an event.
  workers_read_reference:
    action: receive
    channel:
      $ref: '#/channels/reference'
    summary: Every worker reads the reference data.
components:
  messages:
    order.created:
      name: order.created
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.created
                data:
                  $ref: ./orders/order.created.schema.json
    subscription.made:
      name: subscription.made
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: subscription.made
                data:
                  $ref: ./orders/subscription.made.schema.json
    contract.signed:
      name: contract.signed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contract.signed
                data:
                  $ref: ./orders/contract.signed.schema.json
    mortgage.granted:
      name: mortgage.granted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: mortgage.granted
                data:
                  $ref: ./orders/mortgage.granted.schema.json
    payment.collected:
      name: payment.collected
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payment.collected
                data:
                  $ref: ./orders/payment.collected.schema.json
    payment.refunded:
      name: payment.refunded
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payment.refunded
                data:
                  $ref: ./orders/payment.refunded.schema.json
    order.delivered:
      name: order.delivered
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.delivered
                data:
                  $ref: ./orders/order.delivered.schema.json
    order.cancelled:
      name: order.cancelled
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.cancelled
                data:
                  $ref: ./orders/order.cancelled.schema.json
    order.amended:
      name: order.amended
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.amended
                data:
                  $ref: ./orders/order.amended.schema.json
    order.reopened:
      name: order.reopened
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.reopened
                data:
                  $ref: ./orders/order.reopened.schema.json
    order.credited:
      name: order.credited
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.credited
                data:
                  $ref: ./orders/order.credited.schema.json
    order.redated:
      name: order.redated
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.redated
                data:
                  $ref: ./orders/order.redated.schema.json
    order.voided:
      name: order.voided
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.voided
                data:
                  $ref: ./orders/order.voided.schema.json
    order.followed_up:
      name: order.followed_up
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: order.followed_up
                data:
                  $ref: ./orders/order.followed_up.schema.json
    credit_note.issued:
      name: credit_note.issued
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: credit_note.issued
                data:
                  $ref: ./orders/credit_note.issued.schema.json
    payment.voided:
      name: payment.voided
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payment.voided
                data:
                  $ref: ./orders/payment.voided.schema.json
    tallyworks.order.recalculated:
      name: tallyworks.order.recalculated
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.order.recalculated
                data:
                  $ref: ./control/tallyworks.order.recalculated.schema.json
    tallyworks.activity.recalculated:
      name: tallyworks.activity.recalculated
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.activity.recalculated
                data:
                  $ref: ./control/tallyworks.activity.recalculated.schema.json
    tallyworks.visit.recalculated:
      name: tallyworks.visit.recalculated
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.visit.recalculated
                data:
                  $ref: ./control/tallyworks.visit.recalculated.schema.json
    tallyworks.item.recalculated:
      name: tallyworks.item.recalculated
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.item.recalculated
                data:
                  $ref: ./control/tallyworks.item.recalculated.schema.json
    tallyworks.cost.recalculated:
      name: tallyworks.cost.recalculated
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.cost.recalculated
                data:
                  $ref: ./control/tallyworks.cost.recalculated.schema.json
    tallyworks.entities.archived:
      name: tallyworks.entities.archived
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.entities.archived
                data:
                  $ref: ./control/tallyworks.entities.archived.schema.json
    tallyworks.entities.restored:
      name: tallyworks.entities.restored
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.entities.restored
                data:
                  $ref: ./control/tallyworks.entities.restored.schema.json
    tallyworks.entities.recovered:
      name: tallyworks.entities.recovered
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.entities.recovered
                data:
                  $ref: ./control/tallyworks.entities.recovered.schema.json
    tallyworks.entities.indexed:
      name: tallyworks.entities.indexed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.entities.indexed
                data:
                  $ref: ./control/tallyworks.entities.indexed.schema.json
    tallyworks.boards.repaired:
      name: tallyworks.boards.repaired
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.boards.repaired
                data:
                  $ref: ./control/tallyworks.boards.repaired.schema.json
    tallyworks.timer.due:
      name: tallyworks.timer.due
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.timer.due
                data:
                  $ref: ./control/tallyworks.timer.due.schema.json
    tallyworks.reference.advanced:
      name: tallyworks.reference.advanced
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.reference.advanced
                data:
                  $ref: ./control/tallyworks.reference.advanced.schema.json
    tallyworks.logic.advanced:
      name: tallyworks.logic.advanced
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.logic.advanced
                data:
                  $ref: ./control/tallyworks.logic.advanced.schema.json
    tallyworks.reference.ended:
      name: tallyworks.reference.ended
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.reference.ended
                data:
                  $ref: ./control/tallyworks.reference.ended.schema.json
    tallyworks.schema.selected:
      name: tallyworks.schema.selected
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.schema.selected
                data:
                  $ref: ./control/tallyworks.schema.selected.schema.json
    tallyworks.format.selected:
      name: tallyworks.format.selected
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.format.selected
                data:
                  $ref: ./control/tallyworks.format.selected.schema.json
    tallyworks.dlq.redriven:
      name: tallyworks.dlq.redriven
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: tallyworks.dlq.redriven
                data:
                  $ref: ./control/tallyworks.dlq.redriven.schema.json
    company.defined:
      name: company.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: company.defined
                data:
                  $ref: ./reference/company.defined.schema.json
    unit.defined:
      name: unit.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: unit.defined
                data:
                  $ref: ./reference/unit.defined.schema.json
    person.defined:
      name: person.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: person.defined
                data:
                  $ref: ./reference/person.defined.schema.json
    partner.defined:
      name: partner.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: partner.defined
                data:
                  $ref: ./reference/partner.defined.schema.json
    channel.defined:
      name: channel.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: channel.defined
                data:
                  $ref: ./reference/channel.defined.schema.json
    project.defined:
      name: project.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: project.defined
                data:
                  $ref: ./reference/project.defined.schema.json
    segment.defined:
      name: segment.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: segment.defined
                data:
                  $ref: ./reference/segment.defined.schema.json
    product.defined:
      name: product.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: product.defined
                data:
                  $ref: ./reference/product.defined.schema.json
    exchange_rate.defined:
      name: exchange_rate.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: exchange_rate.defined
                data:
                  $ref: ./reference/exchange_rate.defined.schema.json
    plan.defined:
      name: plan.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: plan.defined
                data:
                  $ref: ./reference/plan.defined.schema.json
    company.withdrawn:
      name: company.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: company.withdrawn
                data:
                  $ref: ./reference/company.withdrawn.schema.json
    unit.withdrawn:
      name: unit.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: unit.withdrawn
                data:
                  $ref: ./reference/unit.withdrawn.schema.json
    person.withdrawn:
      name: person.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: person.withdrawn
                data:
                  $ref: ./reference/person.withdrawn.schema.json
    partner.withdrawn:
      name: partner.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: partner.withdrawn
                data:
                  $ref: ./reference/partner.withdrawn.schema.json
    channel.withdrawn:
      name: channel.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: channel.withdrawn
                data:
                  $ref: ./reference/channel.withdrawn.schema.json
    project.withdrawn:
      name: project.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: project.withdrawn
                data:
                  $ref: ./reference/project.withdrawn.schema.json
    segment.withdrawn:
      name: segment.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: segment.withdrawn
                data:
                  $ref: ./reference/segment.withdrawn.schema.json
    product.withdrawn:
      name: product.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: product.withdrawn
                data:
                  $ref: ./reference/product.withdrawn.schema.json
    exchange_rate.withdrawn:
      name: exchange_rate.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: exchange_rate.withdrawn
                data:
                  $ref: ./reference/exchange_rate.withdrawn.schema.json
    plan.withdrawn:
      name: plan.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: plan.withdrawn
                data:
                  $ref: ./reference/plan.withdrawn.schema.json
    commission.accrued:
      name: commission.accrued
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: commission.accrued
                data:
                  $ref: ./out/commission.accrued.schema.json
    commission.clawed_back:
      name: commission.clawed_back
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: commission.clawed_back
                data:
                  $ref: ./out/commission.clawed_back.schema.json
    commission.reallocated:
      name: commission.reallocated
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: commission.reallocated
                data:
                  $ref: ./out/commission.reallocated.schema.json
    credits.block:
      name: credits.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/credit.schema.json
    measures.block:
      name: measures.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/measure.schema.json
    calendar.defined:
      name: calendar.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: calendar.defined
                data:
                  $ref: ./reference/calendar.defined.schema.json
    calendar.withdrawn:
      name: calendar.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: calendar.withdrawn
                data:
                  $ref: ./reference/calendar.withdrawn.schema.json
    deadline.defined:
      name: deadline.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: deadline.defined
                data:
                  $ref: ./reference/deadline.defined.schema.json
    deadline.withdrawn:
      name: deadline.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: deadline.withdrawn
                data:
                  $ref: ./reference/deadline.withdrawn.schema.json
    protection.defined:
      name: protection.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: protection.defined
                data:
                  $ref: ./reference/protection.defined.schema.json
    protection.withdrawn:
      name: protection.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: protection.withdrawn
                data:
                  $ref: ./reference/protection.withdrawn.schema.json
    contest.defined:
      name: contest.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contest.defined
                data:
                  $ref: ./reference/contest.defined.schema.json
    contest.withdrawn:
      name: contest.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contest.withdrawn
                data:
                  $ref: ./reference/contest.withdrawn.schema.json
    pool.defined:
      name: pool.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: pool.defined
                data:
                  $ref: ./reference/pool.defined.schema.json
    pool.withdrawn:
      name: pool.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: pool.withdrawn
                data:
                  $ref: ./reference/pool.withdrawn.schema.json
    draw.defined:
      name: draw.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: draw.defined
                data:
                  $ref: ./reference/draw.defined.schema.json
    draw.withdrawn:
      name: draw.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: draw.withdrawn
                data:
                  $ref: ./reference/draw.withdrawn.schema.json
    rota.defined:
      name: rota.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: rota.defined
                data:
                  $ref: ./reference/rota.defined.schema.json
    rota.withdrawn:
      name: rota.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: rota.withdrawn
                data:
                  $ref: ./reference/rota.withdrawn.schema.json
    routing.defined:
      name: routing.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: routing.defined
                data:
                  $ref: ./reference/routing.defined.schema.json
    routing.withdrawn:
      name: routing.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: routing.withdrawn
                data:
                  $ref: ./reference/routing.withdrawn.schema.json
    rule.defined:
      name: rule.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: rule.defined
                data:
                  $ref: ./reference/rule.defined.schema.json
    rule.withdrawn:
      name: rule.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: rule.withdrawn
                data:
                  $ref: ./reference/rule.withdrawn.schema.json
    scorecard.defined:
      name: scorecard.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: scorecard.defined
                data:
                  $ref: ./reference/scorecard.defined.schema.json
    scorecard.withdrawn:
      name: scorecard.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: scorecard.withdrawn
                data:
                  $ref: ./reference/scorecard.withdrawn.schema.json
    kpi.defined:
      name: kpi.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: kpi.defined
                data:
                  $ref: ./reference/kpi.defined.schema.json
    kpi.withdrawn:
      name: kpi.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: kpi.withdrawn
                data:
                  $ref: ./reference/kpi.withdrawn.schema.json
    target.defined:
      name: target.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: target.defined
                data:
                  $ref: ./reference/target.defined.schema.json
    target.withdrawn:
      name: target.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: target.withdrawn
                data:
                  $ref: ./reference/target.withdrawn.schema.json
    alert.acknowledged:
      name: alert.acknowledged
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: alert.acknowledged
                data:
                  $ref: ./signals/alert.acknowledged.schema.json
    alert.silenced:
      name: alert.silenced
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: alert.silenced
                data:
                  $ref: ./signals/alert.silenced.schema.json
    signal.changed:
      name: signal.changed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: signal.changed
                data:
                  $ref: ./signals/signal.changed.schema.json
    alert.firing:
      name: alert.firing
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: alert.firing
                data:
                  $ref: ./out/alert.firing.schema.json
    alert.resolved:
      name: alert.resolved
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: alert.resolved
                data:
                  $ref: ./out/alert.resolved.schema.json
    signals.block:
      name: signals.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/signal.schema.json
    balances.block:
      name: balances.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/balance_change.schema.json
    balance.counted:
      name: balance.counted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: balance.counted
                data:
                  $ref: ./balances/balance.counted.schema.json
    balance.moved:
      name: balance.moved
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: balance.moved
                data:
                  $ref: ./balances/balance.moved.schema.json
    complaint.opened:
      name: complaint.opened
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: complaint.opened
                data:
                  $ref: ./leads/complaint.opened.schema.json
    complaint.replied:
      name: complaint.replied
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: complaint.replied
                data:
                  $ref: ./leads/complaint.replied.schema.json
    complaint.resolved:
      name: complaint.resolved
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: complaint.resolved
                data:
                  $ref: ./leads/complaint.resolved.schema.json
    lead.accepted:
      name: lead.accepted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.accepted
                data:
                  $ref: ./leads/lead.accepted.schema.json
    lead.assigned:
      name: lead.assigned
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.assigned
                data:
                  $ref: ./leads/lead.assigned.schema.json
    lead.closed:
      name: lead.closed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.closed
                data:
                  $ref: ./leads/lead.closed.schema.json
    lead.contacted:
      name: lead.contacted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.contacted
                data:
                  $ref: ./leads/lead.contacted.schema.json
    lead.created:
      name: lead.created
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.created
                data:
                  $ref: ./leads/lead.created.schema.json
    lead.progressed:
      name: lead.progressed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.progressed
                data:
                  $ref: ./leads/lead.progressed.schema.json
    lead.qualified:
      name: lead.qualified
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.qualified
                data:
                  $ref: ./leads/lead.qualified.schema.json
    lead.returned:
      name: lead.returned
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.returned
                data:
                  $ref: ./leads/lead.returned.schema.json
    lead.voided:
      name: lead.voided
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: lead.voided
                data:
                  $ref: ./leads/lead.voided.schema.json
    opportunity.lost:
      name: opportunity.lost
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: opportunity.lost
                data:
                  $ref: ./leads/opportunity.lost.schema.json
    opportunity.amended:
      name: opportunity.amended
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: opportunity.amended
                data:
                  $ref: ./leads/opportunity.amended.schema.json
    opportunity.reopened:
      name: opportunity.reopened
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: opportunity.reopened
                data:
                  $ref: ./leads/opportunity.reopened.schema.json
    opportunity.opened:
      name: opportunity.opened
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: opportunity.opened
                data:
                  $ref: ./leads/opportunity.opened.schema.json
    opportunity.won:
      name: opportunity.won
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: opportunity.won
                data:
                  $ref: ./leads/opportunity.won.schema.json
    registration.extended:
      name: registration.extended
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: registration.extended
                data:
                  $ref: ./leads/registration.extended.schema.json
    registration.submitted:
      name: registration.submitted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: registration.submitted
                data:
                  $ref: ./leads/registration.submitted.schema.json
    registration.voided:
      name: registration.voided
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: registration.voided
                data:
                  $ref: ./leads/registration.voided.schema.json
    survey.answered:
      name: survey.answered
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: survey.answered
                data:
                  $ref: ./leads/survey.answered.schema.json
    enquiry.received:
      name: enquiry.received
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: enquiry.received
                data:
                  $ref: ./leads/enquiry.received.schema.json
    enquiry.answered:
      name: enquiry.answered
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: enquiry.answered
                data:
                  $ref: ./leads/enquiry.answered.schema.json
    experiment.recorded:
      name: experiment.recorded
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: experiment.recorded
                data:
                  $ref: ./leads/experiment.recorded.schema.json
    visit.arrived:
      name: visit.arrived
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: visit.arrived
                data:
                  $ref: ./leads/visit.arrived.schema.json
    visit.assigned:
      name: visit.assigned
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: visit.assigned
                data:
                  $ref: ./leads/visit.assigned.schema.json
    visit.registered:
      name: visit.registered
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: visit.registered
                data:
                  $ref: ./leads/visit.registered.schema.json
    visit.validated:
      name: visit.validated
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: visit.validated
                data:
                  $ref: ./leads/visit.validated.schema.json
    visit.voided:
      name: visit.voided
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: visit.voided
                data:
                  $ref: ./leads/visit.voided.schema.json
    ruling.made:
      name: ruling.made
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: ruling.made
                data:
                  $ref: ./out/ruling.made.schema.json
    operation.recorded:
      name: operation.recorded
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: operation.recorded
                data:
                  $ref: ./out/operation.recorded.schema.json
    turns.block:
      name: turns.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/turn.schema.json
    lift_changes.block:
      name: lift_changes.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/lift_change.schema.json
    campaign_changes.block:
      name: campaign_changes.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/campaign_change.schema.json
    lead_orders.block:
      name: lead_orders.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/lead_order.schema.json
    revenue_changes.block:
      name: revenue_changes.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/revenue_change.schema.json
    purchases.block:
      name: purchases.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/purchase.schema.json
    sales.block:
      name: sales.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/sale.schema.json
    activities.block:
      name: activities.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/activity.schema.json
    period.closed:
      name: period.closed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: period.closed
                data:
                  $ref: ./reference/period.closed.schema.json
    link.revoked:
      name: link.revoked
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: link.revoked
                data:
                  $ref: ./reference/link.revoked.schema.json
    payroll.advanced:
      name: payroll.advanced
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payroll.advanced
                data:
                  $ref: ./reference/payroll.advanced.schema.json
    payroll.entered:
      name: payroll.entered
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payroll.entered
                data:
                  $ref: ./reference/payroll.entered.schema.json
    payroll.configured:
      name: payroll.configured
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payroll.configured
                data:
                  $ref: ./reference/payroll.configured.schema.json
    payroll.proposed:
      name: payroll.proposed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payroll.proposed
                data:
                  $ref: ./reference/payroll.proposed.schema.json
    payroll.itemized:
      name: payroll.itemized
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payroll.itemized
                data:
                  $ref: ./reference/payroll.itemized.schema.json
    payroll.approved:
      name: payroll.approved
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payroll.approved
                data:
                  $ref: ./reference/payroll.approved.schema.json
    payroll.rejected:
      name: payroll.rejected
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payroll.rejected
                data:
                  $ref: ./reference/payroll.rejected.schema.json
    publication.progressed:
      name: publication.progressed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: publication.progressed
                data:
                  $ref: ./reference/publication.progressed.schema.json
    item.settled:
      name: item.settled
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: item.settled
                data:
                  $ref: ./reference/item.settled.schema.json
    import.assumed:
      name: import.assumed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: import.assumed
                data:
                  $ref: ./reference/import.assumed.schema.json
    import.configured:
      name: import.configured
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: import.configured
                data:
                  $ref: ./reference/import.configured.schema.json
    mapping.saved:
      name: mapping.saved
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: mapping.saved
                data:
                  $ref: ./reference/mapping.saved.schema.json
    activity.recorded:
      name: activity.recorded
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: activity.recorded
                data:
                  $ref: ./credits/activity.recorded.schema.json
    activity.voided:
      name: activity.voided
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: activity.voided
                data:
                  $ref: ./credits/activity.voided.schema.json
    adjustment.made:
      name: adjustment.made
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: adjustment.made
                data:
                  $ref: ./credits/adjustment.made.schema.json
    bonus.posted:
      name: bonus.posted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: bonus.posted
                data:
                  $ref: ./out/bonus.posted.schema.json
    statement.issued:
      name: statement.issued
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: statement.issued
                data:
                  $ref: ./out/statement.issued.schema.json
    payroll.completed:
      name: payroll.completed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: payroll.completed
                data:
                  $ref: ./out/payroll.completed.schema.json
    advance.paid:
      name: advance.paid
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: advance.paid
                data:
                  $ref: ./out/advance.paid.schema.json
    account.entered:
      name: account.entered
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: account.entered
                data:
                  $ref: ./out/account.entered.schema.json
    bonuses.block:
      name: bonuses.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/bonus.schema.json
    closings.block:
      name: closings.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/close.schema.json
    advances.block:
      name: advances.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/advance.schema.json
    repricings.block:
      name: repricings.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/reprice.schema.json
    arrears.block:
      name: arrears.block
      contentType: application/json
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: array
          maxItems: 65536
          items:
            $ref: ./internal/arrears.schema.json
    refused:
      name: refused
      summary: The original key, value and headers, with the reason for the rejection.
      headers:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          type: object
          required:
            - tw-reason
            - tw-path
            - __dlq.errors.topic
            - __dlq.errors.partition
            - __dlq.errors.offset
            - __dlq.errors.group
            - __dlq.errors.message
            - kafka_dlt-original-topic
          properties:
            tw-reason:
              description: A stable code.
              type: string
              enum:
                - not_json
                - not_utf8
                - duplicate_key
                - too_deep
                - too_large
                - null_value
                - bad_envelope
                - unknown_type
                - missing_field
                - bad_field
                - bad_money
                - bad_splits
                - lines_do_not_sum
                - wrong_key
                - wrong_partition
                - time_out_of_range
                - currency_unsupported
                - currency_mismatch
                - id_conflict
                - payment_conflict
                - order_exists
                - payee_unknown
                - plan_unknown
                - over_payment
                - over_refund
                - not_an_order
                - order_missing
                - order_limit
                - order_archived
                - wrong_state
                - already_exists
                - opening_missing
                - customer_limit
                - month_limit
                - alert_unknown
                - count_late
                - kpi_unknown
                - poison
            tw-path:
              description: JSON pointer of the invalid field, below /data in both modes.
              type: string
            __dlq.errors.topic:
              type: string
            __dlq.errors.partition:
              type: string
            __dlq.errors.offset:
              type: string
            __dlq.errors.group:
              type: string
            __dlq.errors.message:
              type: string
            kafka_dlt-original-topic:
              type: string
            tw-src:
              description: Where it came from, topic/partition/offset.
              type: string
            tw-seq:
              description: Output number of the shard.
              type: string
            tw-at:
              description: For an event that was held, offset of the record that led to the refusal.
              type: string
            tw-cut:
              description: The value was truncated; its original size in bytes. Cannot be redriven.
              type: string
            tw-cut-key:
              description: The key was truncated; its original size in bytes. Cannot be redriven.
              type: string
            tw-cut-headers:
              description: Number of headers dropped. Cannot be redriven.
              type: string
            tw-replays:
              description: Number of earlier redrives.
              type: string
    contact.clicked:
      name: contact.clicked
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.clicked
                data:
                  $ref: ./leads/contact.clicked.schema.json
    contact.complained:
      name: contact.complained
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.complained
                data:
                  $ref: ./leads/contact.complained.schema.json
    contact.declined:
      name: contact.declined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.declined
                data:
                  $ref: ./leads/contact.declined.schema.json
    contact.delivered:
      name: contact.delivered
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.delivered
                data:
                  $ref: ./leads/contact.delivered.schema.json
    contact.failed:
      name: contact.failed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.failed
                data:
                  $ref: ./leads/contact.failed.schema.json
    contact.opened:
      name: contact.opened
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.opened
                data:
                  $ref: ./leads/contact.opened.schema.json
    contact.requested:
      name: contact.requested
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.requested
                data:
                  $ref: ./campaigns/contact.requested.schema.json
    contact.responded:
      name: contact.responded
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.responded
                data:
                  $ref: ./leads/contact.responded.schema.json
    contact.sent:
      name: contact.sent
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.sent
                data:
                  $ref: ./leads/contact.sent.schema.json
    contact.unsubscribed:
      name: contact.unsubscribed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.unsubscribed
                data:
                  $ref: ./leads/contact.unsubscribed.schema.json
    customer.listed:
      name: customer.listed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: customer.listed
                data:
                  $ref: ./leads/customer.listed.schema.json
    customer.unlisted:
      name: customer.unlisted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: customer.unlisted
                data:
                  $ref: ./leads/customer.unlisted.schema.json
    contact.allowed:
      name: contact.allowed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.allowed
                data:
                  $ref: ./out/contact.allowed.schema.json
    contact.suppressed:
      name: contact.suppressed
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: contact.suppressed
                data:
                  $ref: ./out/contact.suppressed.schema.json
    policy.defined:
      name: policy.defined
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: policy.defined
                data:
                  $ref: ./reference/policy.defined.schema.json
    policy.withdrawn:
      name: policy.withdrawn
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: policy.withdrawn
                data:
                  $ref: ./reference/policy.withdrawn.schema.json
    campaign.approved:
      name: campaign.approved
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: campaign.approved
                data:
                  $ref: ./campaigns/campaign.approved.schema.json
    campaign.drafted:
      name: campaign.drafted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: campaign.drafted
                data:
                  $ref: ./campaigns/campaign.drafted.schema.json
    campaign.ended:
      name: campaign.ended
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: campaign.ended
                data:
                  $ref: ./campaigns/campaign.ended.schema.json
    campaign.paused:
      name: campaign.paused
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: campaign.paused
                data:
                  $ref: ./campaigns/campaign.paused.schema.json
    campaign.rejected:
      name: campaign.rejected
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: campaign.rejected
                data:
                  $ref: ./campaigns/campaign.rejected.schema.json
    campaign.started:
      name: campaign.started
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: campaign.started
                data:
                  $ref: ./campaigns/campaign.started.schema.json
    campaign.submitted:
      name: campaign.submitted
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: campaign.submitted
                data:
                  $ref: ./campaigns/campaign.submitted.schema.json
    cost.booked:
      name: cost.booked
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: cost.booked
                data:
                  $ref: ./campaigns/cost.booked.schema.json
    kpi.reported:
      name: kpi.reported
      contentType: application/cloudevents+json
      bindings:
        kafka:
          bindingVersion: 0.5.0
          key:
            type: string
      payload:
        schemaFormat: application/schema+json;version=2020-12
        schema:
          allOf:
            - $ref: ./envelope.schema.json
            - required:
                - data
              properties:
                type:
                  const: kpi.reported
                data:
                  $ref: ./campaigns/kpi.reported.schema.json
