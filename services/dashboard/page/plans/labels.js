// SPDX-License-Identifier: Apache-2.0
// The labels of plans and their editors, as [English, Chinese].
import { teach } from "../core/words.js";

teach({
	// Conditions
	factAttribute: ["{1}: {0}", "{1}：{0}"],
	fact_yes: ["yes", "是"],
	fact_no: ["no", "否"],
	fact_missing: ["unknown", "未知"],

	// Pay rule editor
	editPrizeAdd: ["Add a prize", "添加名次"],
	editWholeCompany: ["The whole company", "全公司"],
	editRuleHint: [
		"Enter the date on which the change starts. To correct a mistake, enter the original date, {0}.",
		"请填写调整开始的日期；如需更正错误，请填写原生效日期 {0}。",
	],

	// Pay rules
	payTab_pool: ["Team pool", "团队奖金池"],
	payNew_contest: ["New contest", "新建竞赛"],
	payNew_pool: ["New team pool", "新建团队奖金池"],
	payNew_draw: ["New draw", "新建保底"],
	payRank_payees: ["Every {0}, people are ranked by {1}.", "{0}按{1}对个人排名。"],
	payRank_teams: ["Every {0}, teams are ranked by {1}.", "{0}按{1}对团队排名。"],
	payRole: ["Only results in the role “{0}” count.", "仅统计以“{0}”角色取得的业绩。"],
	payUnit: ["Only results in {0} count.", "仅统计{0}的业绩。"],
	payThreshold: ["An entrant needs at least {0}.", "达到 {0} 方可参评。"],
	payTiesFirst: ["In a tie, the first to reach the score wins.", "成绩相同时，先达到者获胜。"],
	payTiesShared: ["Tied entrants share their prizes.", "成绩相同者平分奖金。"],
	payStreak: ["Winning {0} times in a row raises an alert.", "连续 {0} 次夺冠时发出提醒。"],
	payStreakTop: [
		"Reaching the top {1} in {0} consecutive rounds raises an alert.",
		"连续 {0} 次进入前 {1} 名时发出提醒。",
	],
	payPlace: ["{0} place", "第 {0} 名"],
	payPool: [
		"Each team earns a share of its monthly net collections. The rate depends on the team's quota attainment.",
		"各团队按当月净回款计提奖金，比例取决于团队目标的完成率。",
	],
	payPoolFund: ["The money goes to the team's fund or manager.", "奖金发给团队基金或负责人。"],
	payPoolDivided: ["The team's members share the money equally.", "奖金由团队成员平分。"],
	payPoolLevels: ["Only these levels take part: {0}.", "参与分配的职级：{0}。"],
	payDraw: [
		"The payout is topped up to {0} {1} each month.",
		"每月发放额不足 {0} {1} 时予以补足。",
	],
	payRecovered: ["Top-ups are deducted from later pay.", "补足部分从以后的提成中扣回。"],
	payGuaranteed: ["Top-ups are never recovered.", "补足部分不予扣回。"],

	// Plan component
	editComponentName: ["Name on statements", "结算单上的名称"],
	editRate: ["Rate {0}", "标准 {0}"],
	editRateAdd: ["Add a rate", "添加标准"],
	editTiers: ["Tiers or formula", "分档或公式"],
	editNoTiers: ["No tiers", "不分档"],
	editByTotal: ["By total", "按累计值分档"],
	editByAttainment: ["By quota attainment", "按目标完成率分档"],
	editNone: ["None", "无"],
	editSecondSource: ["Or, if higher, on", "另一依据（取较高者）"],

	// Plan conditions
	editCondition: ["Only if", "条件"],
	editConditionAdd: ["Add a condition", "添加条件"],
	editAttribute: ["Order attribute", "订单属性"],
	editAttributeName: ["Attribute name", "属性名称"],
	editRepeated: [
		"This rate already has a condition on this attribute.",
		"此标准已有该属性的条件。",
	],
	editTest: ["Comparison", "比较方式"],
	editValue: ["Value", "取值"],
	editTest_is: ["Equals", "等于"],
	editTest_min: ["At least", "不低于"],
	editTest_max: ["At most", "不高于"],
	editTest_between: ["Between", "介于"],
	editTest_yes: ["Yes", "是"],
	editTest_no: ["No", "否"],
	editTest_missing: ["Unknown", "未知"],

	// Plan editor
	editTemplate: ["Start from", "模板"],
	editNoCompany: [
		"Describe the company before you create a plan.",
		"请先填写公司信息，再创建方案。",
	],
	editNewHint: [
		"Without dates, the plan applies to all past and future orders.",
		"不填日期，则方案适用于过去和将来的所有订单。",
	],
	editVersionHint: [
		"This publishes a new version of the plan. Its date can be in the past.",
		"将发布方案的新版本，生效日期可以早于今天。",
	],
	editCovers: ["Who is on this plan", "适用人员"],
	editCoversHint: [
		"The base rate is paid on the money collected, in addition to the components below.",
		"基础比例按回款计提，与下方各提成项累加。",
	],
	editBaseRate: ["Base rate", "基础比例"],
	editLevel: ["Row {0}", "第 {0} 行"],
	editLevelAdd: ["Add a level", "添加职级"],
	editComponent: ["Component {0}", "提成项 {0}"],
	editComponentAdd: ["Add a component", "添加提成项"],
	editDropExamples: [
		"Remove the test examples of the published version. Otherwise, the new rates must still pass them.",
		"删除已发布版本中的测试示例。如保留，新的标准仍须通过这些示例。",
	],
	"template_flat-rate": ["One rate on all sales", "固定比例提成"],
	template_tiers: ["Tiers that rise with sales", "阶梯提成"],
	template_quota: ["Pay for reaching a quota", "目标达成奖"],
	template_margin: ["Rates that depend on the margin", "毛利率分档提成"],
	template_collections: ["Rates that depend on collections", "回款时效提成"],
	template_manager: ["A manager's team sales", "经理团队提成"],
	"template_margin-share": ["A fee, minimum and cap per deal", "每单扣费保底封顶"],
	"template_running-threshold": [
		"A monthly threshold with a carried deficit",
		"月度门槛及缺口结转",
	],
	"template_weekly-sales": ["Weekly tiers", "每周阶梯提成"],
	"template_monthly-guarantee": ["A guarantee that is prorated by day", "按天折算的保底"],
	"template_team-attainment": [
		"A rate that depends on the team's target",
		"随团队达成率浮动的提成",
	],
	"template_visits-and-contracts": ["Pay for visits and contracts", "带访与签约提成"],
	template_growth: ["A bonus for growth", "增长奖"],

	// Formulas
	editByFormula: ["A formula", "公式"],
	editOrderFormula: ["Apply the rate to a formula's result", "按公式的结果计提"],
	editFormulaInputs: ["Inputs to insert", "可插入的输入值"],
	editFormulaError: ["At character {0}, {1}.", "第 {0} 个字符处：{1}。"],
	editFormulaSyntax: [
		"Write amounts as 1500.50 and rates as 5%. Use + - * /, comparisons, IF, AND, OR, " +
			"MIN, MAX, ROUND, ROUNDDOWN and ROUNDUP. STEP, TIERS and INTERPOLATE take a value " +
			"and its tiers, as in TIERS(x, 0, 2%, 10000, 4%).",
		"金额写作 1500.50，比例写作 5%。可使用 + - * /、比较运算、IF、AND、OR、MIN、MAX、ROUND、" +
			"ROUNDDOWN 和 ROUNDUP。STEP、TIERS 和 INTERPOLATE 的参数是数值及各档位，例如 TIERS(x, 0, 2%, 10000, 4%)。",
	],
	editFormulaWindow: [
		"TOTAL(name) and EARNED(name) read other components. " +
			"PREVIOUS(x), YTD(x) and EARLIER(x) read earlier periods. TARGET also accepts a " +
			"quota such as quota_new.",
		"TOTAL(名称) 和 EARNED(名称) 读取其他提成项。PREVIOUS(x)、YTD(x) 和 EARLIER(x) 读取此前的周期。TARGET 也可读取 quota_new 等考核目标。",
	],
	editFormulaReveals: [
		"Statements show the formula with its values, so payees see any team or company total that it reads.",
		"结算单会显示公式及其取值，因此相关人员能看到公式读取的团队或公司合计。",
	],
	editFormulaSales: [
		"TOTAL is this component's total for the period, as in 5% * TOTAL.",
		"TOTAL 是本项在周期内的业绩合计，例如 5% * TOTAL。",
	],
	editFormulaDeal: [
		"The formula pays for each order. To pay on a TOTAL, choose a week or a longer period above.",
		"公式按每笔订单计算提成。如需按合计 TOTAL 计算，请在上方选择周或更长的周期。",
	],
	editFormulaOrder: [
		"The rate applies to the formula's result for each order instead of the revenue.",
		"提成比例将乘以每笔订单的公式结果，而不是销售收入。",
	],
	exampleFormula: [
		"Check the result, because a 5 instead of 5% is a valid formula. Any separate rate or cap applies afterward.",
		"把 5% 误写成 5 的公式同样有效，请务必核对结果。另设的提成比例和封顶在此之后计算。",
	],
	exampleResult: ["Result of the formula", "公式结果"],
	exampleNoResult: ["There is no result: {0}.", "无法得出结果：{0}。"],
	exampleEarlier: [
		"[-1] marks the previous period. The example is the second period of a year.",
		"[-1] 表示上一个周期。示例为年度内的第二个周期。",
	],
	ruleSalesFormula: [
		"In a formula, TOTAL is the total of the {0}.",
		"公式中的 TOTAL 是每{0}的业绩合计。",
	],
	rulePerOrder: ["A formula calculates the pay for each order.", "每笔订单的提成按公式计算。"],
	ruleTarget_unreachable: ["A target of 0 cannot be reached.", "目标为 0 时视为无法达成。"],
	ruleTarget_zero: ["A target of 0 counts as the number 0.", "目标为 0 时按数值 0 计算。"],
	ruleFormula: ["Pays the result of a formula for each {0}.", "每{0}按公式的结果发放。"],
	ruleOrderFormula: [
		"A rate with a formula applies to the formula's result for each order.",
		"带公式的提成比例按每笔订单的公式结果计算。",
	],
	ruleOfFormula: ["{0} of {1}", "{1} 的 {0}"],
	ruleBonusProrated: ["Fixed bonuses are prorated too.", "固定奖金同样折算。"],

	// Plan example
	exampleTitle: ["Worked example", "试算"],
	exampleSales: ["Sales", "业绩"],
	exampleItems: ["Quantity", "数量"],
	examplePoints: ["Score", "得分"],
	examplePay: ["Pay", "提成"],
	exampleChart: [
		"Chart of pay against results. The pay is {0} at {1}.",
		"提成随业绩变化的图表。达到 {1} 时提成为 {0}。",
	],
	exampleInvalid: [
		"Check the amounts, and that each tier starts above the one before.",
		"请检查金额，并确认各档起点依次递增。",
	],
	exampleNoFactor: ["The example assumes a factor of 100%.", "试算假定系数为 100%。"],

	// Plan fields
	editChoose: ["Choose…", "请选择…"],
	editCountedItems: ["Which items count?", "哪些商品计件？"],
	editEveryLine: ["Every order line, less returns", "所有订单明细，扣除退货"],
	editFirstLine: ["Only the first line, ignoring returns", "仅首行明细，不扣除退货"],
	editOther: ["Other…", "其他…"],
	editCode: ["{0}: code", "{0}的英文代码"],
	editMore: ["More settings", "更多设置"],
	editRemove: ["Remove: {0}", "删除：{0}"],
	editMoveUp: ["Move up: {0}", "上移：{0}"],
	editTier: ["Tier {0}", "第 {0} 档"],
	editTierAdd: ["Add a tier", "添加档位"],
	editAttainment: ["From attainment", "完成率起点"],

	// Plan form
	editInWords: ["How it pays", "规则说明"],
	editIncomplete: [
		"Complete the fields to see how this pays.",
		"填写完整后，此处将显示规则说明。",
	],
	editExists: [
		"“{0}” already exists. Open it from the list to change it.",
		"“{0}”已存在，请从列表中打开并修改。",
	],
	editMissing: ["This record does not exist.", "没有此记录。"],
	editTitle: ["Edit {0}", "修改{0}"],
	editBack: ["Back to the list", "返回列表"],
	editStop: ["Discontinue", "停用"],
	editStopFrom: ["No longer applies from", "停用日期"],

	// Plan rules
	ruleTitle: ["Commission plans", "提成方案"],
	ruleNew: ["New plan", "新建方案"],
	ruleBase: ["Base commission", "基础提成"],
	rule_collected: ["Pays on the money collected for {0}.", "按{0}的回款计提。"],
	rule_booked: [
		"Pays on the order value of {0}, whether or not the customer has paid.",
		"按{0}的订单金额计提，不论是否回款。",
	],
	ruleSignedValue: [
		"Pays on the order value of {0}, on the day of the first contract.",
		"在首次签约当日，按{0}的订单金额计提。",
	],
	ruleSignedOrders: [
		"Pays for each order in {0}, on the day of the first contract.",
		"在首次签约当日，按{0}的订单数计提。",
	],
	rule_units: ["Pays per item in {0}, once the contract is signed.", "签约后按{0}的件数计提。"],
	rule_activity: [
		"Pays for each activity of the type \u201c{0}\u201d.",
		"按“{0}”活动的次数计提。",
	],
	ruleOwn: ["the payee's own sales", "本人销售"],
	ruleManaged: ["the sales of the people whom the payee manages", "下属销售"],
	ruleRole: ["sales in which the payee has the role \u201c{0}\u201d", "以“{0}”角色参与的销售"],
	ruleMargin: ["Only the margin counts.", "以毛利为基数。"],
	ruleRevenue: ["Tax and shipping are excluded.", "不含税费和运费。"],
	ruleGross: ["Tax and shipping are included.", "含税费和运费。"],
	rule_flat_retroactive: [
		"The total of each {0} selects a tier, which applies to the whole total.",
		"按每{0}累计值确定档位，全额适用该档。",
	],
	rule_step_marginal: [
		"The total of each {0} is divided into tiers, and each rate applies only within its tier.",
		"按每{0}累计值分段，各段适用各自的档位。",
	],
	ruleOneBonus: [
		"Only the bonus of the highest tier reached is paid.",
		"仅发放所达最高档的奖金。",
	],
	rulePaidMonthly: [
		"The amount earned so far in the {0} is paid monthly.",
		"本{0}累计所得按月发放。",
	],
	rulePaidAtEnd: ["The amount is paid at the end of the {0}.", "于{0}末发放。"],
	ruleCap: ["Pay is capped at {0} per {1}.", "每{1}上限 {0}。"],
	ruleEmployed: [
		"The payee must be employed on the last day of the {0}.",
		"{0}末仍在职方可发放。",
	],
	ruleOutsideDraw: [
		"This is paid on top of any draw or guarantee.",
		"此项在保底或预支之外另行发放。",
	],
	ruleWriteOffs: ["A written-off amount counts as unpaid.", "坏账核销金额视为未回款。"],
	ruleProratedDays: [
		"The quota and target pay count only the days of employment.",
		"目标和目标奖金按在职天数折算。",
	],
	ruleProrated: [
		"The quota and target pay count only full months of employment.",
		"目标和目标奖金仅按完整在职的月份计算。",
	],
	ruleFirstLine: [
		"Only the product on the order's first line is considered.",
		"仅依据订单首行的产品。",
	],
	rule_deal: ["deal", "单"],
	rule_week: ["week", "周"],
	rule_month: ["month", "月"],
	rule_quarter: ["quarter", "季度"],
	rule_year: ["year", "年"],
	ruleRates: ["Rates", "计提标准"],
	ruleFirstMatch: ["Rates (the first match applies)", "计提标准（适用首个匹配项）"],
	ruleAppliesTo: ["Applies to", "适用范围"],
	ruleFrom: ["From", "起点"],
	rulePays: ["Pays", "标准"],
	ruleThen: ["then {0} from {1}", "达到 {1} 后为 {0}"],
	ruleAll: ["All", "全部"],
	ruleOthers: ["All others", "其他"],
	ruleOfTarget: ["{0} of target", "目标的 {0}"],
	ruleEach: ["{0} each", "每个 {0}"],
	rulePerPoint: ["{0} per point", "每分 {0}"],
	ruleBonus: ["{0} bonus", "奖金 {0}"],
	ruleNothing: ["Nothing", "无"],
	ruleIntro: [
		"All components are paid. Existing orders keep their plan version. Amounts are in {0}.",
		"方案的各组成部分累加计算，订单沿用创建时生效的版本。金额单位：{0}。",
	],
	ruleVersion: ["{0}, version {1}", "{0}（第 {1} 版）"],
	rule_score: [
		"Pays for the score \u201c{0}\u201d when the period is closed.",
		"结账时按评分“{0}”计提。",
	],
	ruleTeamScore: ["The score of the payee's team counts.", "以所在团队的评分为准。"],
	ruleOrders: ["Pays per order in {0}.", "按{0}的订单数计提。"],
	ruleOwnAndManaged: ["the payee's own and managed sales", "本人及下属销售"],
	ruleAttribute: [
		"The order's attribute \u201c{0}\u201d counts instead of its value.",
		"以订单属性“{0}”为基数。",
	],
	rule_step_dated: [
		"The sales of each {0} fill the tiers in date order.",
		"每{0}的业绩按日期先后计入各档。",
	],
	ruleTargetPay: [
		"At a rate of 100%, each 1% of the quota earns 1% of the target pay.",
		"比例为 100% 时，每完成目标的 1% 可得目标奖金的 1%。",
	],
	ruleBonusShare: ["{0} of the target pay", "目标奖金的 {0}"],
	ruleClawback: [
		"Refunds and cancellations count only within {0} {0|day|days} of the order.",
		"仅下单后 {0} 天内的退款和取消会扣回。",
	],
	ruleWait: ["The pay is earned {0} {0|month|months} later.", "{0} 个月后计入收入。"],
	ruleFactorBy: [
		"Pay is multiplied by a factor that depends on: {0}",
		"提成乘以系数，系数取决于：{0}",
	],
	ruleHigherFactor: ["The higher factor applies.", "取较高的系数。"],
	ruleFactor: ["Factor", "系数"],
	ruleQuotaIs: ["Quota for {0}: {1}", "{0}目标：{1}"],
	ruleNoQuota: ["No quota is set for {0}.", "{0}未设目标。"],
	ruleTargetPayIs: ["Target pay: {0}", "目标奖金：{0}"],

	// Plans
	payTab_plan: ["Plans", "方案"],
	payTab_quota: ["Quotas", "目标"],
	payTab_draw: ["Draws", "保底"],
	payTab_contest: ["Contests", "竞赛"],
	payAbout_draw: [
		"A draw is a minimum monthly payout for one payee.",
		"保底是为个人设定的每月最低发放额。",
	],
	payAbout_contest: [
		"Prizes are awarded when a month is closed. Amounts are in {0}.",
		"奖金在月结时评定。金额单位：{0}。",
	],
	payAbout_pool: [
		"One pool applies to all teams. Set each team's quota on the Quotas tab.",
		"奖金池适用于所有团队。请在“目标”中设置各团队的目标。",
	],
	ruleEdit: ["Edit", "修改"],
	ruleNoPlans: ["Nothing has been published yet.", "尚未发布任何内容。"],
	rule_current: ["Current", "生效中"],
	rule_scheduled: ["Scheduled", "待生效"],
	rule_inactive: ["Inactive", "已失效"],
	ruleInactive: ["Replaced or ended versions ({0})", "已替换或终止的版本（{0}）"],
	rulePeople: ["Employee levels: {0}.", "适用员工级别：{0}。"],
	rulePartners: ["Partner levels: {0}.", "适用合作伙伴级别：{0}。"],
	ruleStarts: ["First day: {0}.", "生效日期：{0}。"],
	ruleEnds: ["Last day: {0}.", "截止日期：{0}。"],

	// Quota form
	quotaFormScope: ["Quota of", "目标对象"],
	quotaFormNobody: [
		"Describe the company before you set quotas.",
		"请先填写公司信息，再设置目标。",
	],
	quotaFormPeople: ["All people", "全部人员"],
	quotaFormUpload: ["Upload a list of quotas", "上传目标表"],
	quotaFormWeek: ["Week {0}", "第 {0} 周"],
	quotaFormBudget: ["Budget (spend)", "预算（支出）"],
	quotaFormYear: ["Calendar year", "自然年"],
	quotaFormHint: [
		"Amounts are in {0}. Enter 0 for a month without a quota, and leave a month empty if its quota is not known yet.",
		"金额单位：{0}。没有目标的月份请填 0，目标尚未确定的月份请留空。",
	],
	quotaFormCopy: ["Copy January to all months", "将一月复制到各月"],
});
