/**
 * Compares every read of derived results with SQL while migrations damage the database and correct
 * it again. Start at {@code WrongAnswerTest}.
 */
package io.byssus.systemtests.answers;
